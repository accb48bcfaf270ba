using LockActors.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace LockActors.Cli.Tests;

/// <summary>Makes a server take a second for a release, as a busy machine does. One whose client has gone meanwhile is
/// lost.</summary>
internal sealed class SlowReleases : IStartupFilter
{
    private static readonly TimeSpan Time = TimeSpan.FromSeconds(1);

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.Use(static async (context, then) =>
        {
            if (context.Request.Path.Value!.EndsWith("/release", StringComparison.Ordinal))
            {
                var begun = LivedTime.Now;
                var gone = context.RequestAborted;
                await Poll.UntilAsync(
                    () => gone.IsCancellationRequested || LivedTime.Since(begun) > Time,
                    "the release",
                    Started.Patience);
                gone.ThrowIfCancellationRequested();
            }

            await then(context);
        });
        next(app);
    };
}
