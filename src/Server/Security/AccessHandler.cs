using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>Evaluates an <see cref="AccessRule"/> that is part of an authorization policy.</summary>
internal sealed class AccessHandler(AccessCheck check) : AuthorizationHandler<AccessRule>
{
    protected override async Task HandleRequirementAsync(AuthorizationHandlerContext context, AccessRule requirement)
    {
        if (context.Resource is not HttpContext http)
        {
            return;
        }

        if (http.Features.Get<DefaultUser>() is { IsSignedIn: false } anonymous && !context.User.Claims.Any())
        {
            // The middleware has put an empty user in place of the anonymous one.
            context.User.AddIdentities(anonymous.User.Identities);
        }

        if (await check.AdmitAsync(http, requirement).ConfigureAwait(false))
        {
            context.Succeed(requirement);
        }
        else if (http.Features.Get<AccessDenial>() is { } denial)
        {
            context.Fail(new AuthorizationFailureReason(this, denial.Detail));
        }
    }
}
