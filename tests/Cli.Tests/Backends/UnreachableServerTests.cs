using LockActors.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace LockActors.Cli.Tests;

/// <summary>Commands that begin while the server is away, as during its restart.</summary>
public sealed class UnreachableServerTests
{
    private const int SigInt = 2;
    private const int SigTerm = 15;

    private readonly SimClock _clock = new();
    private readonly string _port = $"{FreePorts.Find(1)[0]}";

    private string Address => $"http://127.0.0.1:{_port}";

    [Fact]
    public async Task Acquire_WithAWait_GetsTheLockWhenTheServerIsBack()
    {
        var waiting = Called.Begin(Address, ["acquire", "k", "--ttl", "10m", "--wait", "24h"], _clock);
        await waiting.SaysThatItRetriesAsync();

        await using var server = await Server.StartAsync("--port", _port);

        var (code, output, error) = await waiting.EndAsync(_clock);
        Assert.Equal(0, code);
        Assert.StartsWith("LOCK_LEASE=", output, StringComparison.Ordinal);
        Assert.Single(error.TrimEnd('\n').Split('\n'));
    }

    /// <summary>A proxy answers with an error while the server behind it starts.</summary>
    [Fact]
    public async Task Run_WithAWait_RunsItsCommandWhenTheServerIsBack()
    {
        var proxy = new Proxy { Status = StatusCodes.Status502BadGateway };
        await using var server = await Server.StartAsync(proxy);
        using var run = Started.LockCtl(server.Address, "run", "k", "--wait", "1h", "--", "echo", "done");
        await proxy.Answered.WaitAsync(Started.Patience);

        proxy.Status = null;

        Assert.Equal("done", await run.ReadLineAsync());
        Assert.Equal(0, await run.ExitCodeAsync());
        Assert.Contains("retrying for", await run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("acquire|k|--wait|30s")]
    [InlineData("run|k|--wait|30s|--|true")]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Wait_ThatEndsWithoutAServer_IsNoServerWithItsCause(string line)
    {
        var waiting = Called.Begin(Address, line.Split('|'), _clock);
        await waiting.SaysThatItRetriesAsync();

        var (code, _, error) = await waiting.EndAsync(_clock);

        Assert.Equal(ExitCodes.NoServer, code);
        var lines = error.TrimEnd('\n').Split('\n');
        Assert.Equal(2, lines.Length);
        Assert.Matches(
            $@"^lockctl: {Address} does not answer \(Connection refused.*\); retrying for 30\.0s$", lines[0]);
        Assert.StartsWith($"lockctl: {Address} did not answer for 'k': Connection refused", lines[1]);
    }

    [Theory]
    [InlineData("acquire|k|--wait|1h", SigTerm)]
    [InlineData("run|k|--wait|1h|--|true", SigInt)]
    public async Task Signal_WhileTheServerIsAway_EndsTheWait(string line, int signal)
    {
        var waiting = Called.Begin(Address, line.Split('|'), _clock);
        await waiting.SaysThatItRetriesAsync();

        waiting.Signals.Take(signal);

        Assert.Equal(ExitCodes.Signal + signal, (await waiting.EndAsync(_clock)).Code);
    }

    [Theory]
    [InlineData("acquire|k|--wait|1h")]
    [InlineData("run|k|--wait|1h|--|true")]
    public async Task Server_ThatIsNoLockServer_EndsTheWaitAtOnce(string line)
    {
        await using var server = await Server.StartAsync(new Proxy { Status = StatusCodes.Status404NotFound });

        var (code, _, error) = await Called.Begin(server.Address, line.Split('|'), _clock).EndAsync();

        Assert.Equal(ExitCodes.NoServer, code);
        Assert.Contains("HTTP 404", error, StringComparison.Ordinal);
    }

    /// <summary>Answers with a status of its own until it has none.</summary>
    private sealed class Proxy : IStartupFilter
    {
        private readonly TaskCompletionSource _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int? Status { get; set; }

        /// <summary>It has chosen its status for a request.</summary>
        public Task Answered => _answered.Task;

        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
        {
            app.Use((context, rest) =>
            {
                if (Status is not { } status)
                {
                    return rest(context);
                }

                context.Response.StatusCode = status;
                _answered.TrySetResult();
                return context.Response.WriteAsync("<html>not here</html>");
            });
            next(app);
        };
    }
}
