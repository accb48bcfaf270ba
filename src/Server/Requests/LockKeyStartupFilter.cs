using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Server.Requests;

/// <summary>Adds middleware before routing that extracts the lock key from requests that may name a lock. Other
/// requests are not affected.</summary>
internal sealed class LockKeyStartupFilter : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.Use(static next => context =>
        {
            var request = context.Features.Get<IHttpRequestFeature>();
            if (request is not null && KeyMaskingRequestFeature.MayNameALock(request.RawTarget))
            {
                KeyMaskingRequestFeature.Watch(
                    context, request, context.RequestServices.GetRequiredService<LockKeyPathLocator>());
            }

            return next(context);
        });
        next(app);
    };
}
