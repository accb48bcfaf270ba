using LockActors.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace LockActors.Cli.Tests;

/// <summary>What the server hears of a run that ends before the time of <c>--at-least</c>.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class AtLeastOptionTests
{
    [Fact]
    public async Task Run_ThatIsToldToEnd_TellsTheServerThatTheLeaseMayExpire()
    {
        var notice = new Notice();
        await using var server = await Server.StartAsync(notice);
        using var run = Started.LockCtl(server.Address, "run", "k", "--at-least", "10m", "--", "sh", "-c", "echo; cat");
        await run.ReadLineAsync();

        run.Signal(15);

        Assert.Equal((ExitCodes.Signal + 15, ""), (await run.ExitCodeAsync(), await run.Error));
        Assert.Equal(200, await notice.Status.Task.Soon());
    }

    private sealed class Notice : IStartupFilter
    {
        public TaskCompletionSource<int> Status { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
        {
            app.Use(async (context, rest) =>
            {
                var isNotice = context.Request.Path.Value!.EndsWith("/let-expire", StringComparison.Ordinal);
                await rest(context);
                if (isNotice)
                {
                    Status.TrySetResult(context.Response.StatusCode);
                }
            });
            next(app);
        };
    }
}
