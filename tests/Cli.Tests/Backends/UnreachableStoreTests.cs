using LockActors.TestKit;
using Microsoft.AspNetCore.Http;

namespace LockActors.Cli.Tests;

/// <summary>Commands that wait for a lock while the server answers and its lease store does not.</summary>
public sealed class UnreachableStoreTests : IAsyncLifetime
{
    private const int SigTerm = 15;

    /// <summary>A lock that was not used since the store went away is known to no silo.</summary>
    private const string NotLoaded = "notLoaded";

    private readonly SimClock _clock = new();
    private readonly FakeServer _server;
    private readonly TaskCompletionSource _asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string _state = "paused";
    private int _looks;

    public UnreachableStoreTests() => _server = new FakeServer(AnswerAsync);

    public Task InitializeAsync() => _server.StartAsync();

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Theory]
    [InlineData("acquire|k", "paused")]
    [InlineData("run|k|--|true", "paused")]
    [InlineData("run|k|--|true", NotLoaded)]
    public async Task Wait_WithoutALeaseStore_IsToldOnce(string line, string state)
    {
        _state = state;
        var waiting = Called.Begin(_server.Address, line.Split('|'), _clock);
        await _asked.Task.WaitAsync(Started.Patience);

        _clock.Advance(1);
        await Poll.UntilAsync(() => waiting.Said.Length > 0, "a line", Started.Patience);
        _clock.Advance(10);
        waiting.Signals.Take(SigTerm);

        var (code, _, error) = await waiting.EndAsync();
        Assert.Equal(ExitCodes.Signal + SigTerm, code);
        Assert.Matches(
            $@"^lockctl: {_server.Address} is not ready: store \(the lease store takes no writes\); "
            + @"retrying for 59m59s\n$",
            error);
    }

    [Fact]
    public async Task Wait_ForAHolder_SaysNothingOfTheStore()
    {
        _state = "held";
        var waiting = Called.Begin(_server.Address, ["acquire", "k"], _clock);

        await _asked.Task.WaitAsync(Started.Patience);

        _clock.Advance(1);
        await LooksAsync(1);
        _clock.Advance(5);
        await LooksAsync(2);

        Assert.Equal("", waiting.Said);
        waiting.Signals.Take(SigTerm);
        Assert.Equal(ExitCodes.Signal + SigTerm, (await waiting.EndAsync()).Code);
    }

    [Theory]
    [InlineData("acquire|k|--holder|me")]
    [InlineData("run|k|--holder|me|--|true")]
    public async Task Wait_OnATerminal_LooksOnceASecond_ForThePlaceAndTheStore(string line)
    {
        var waiting = Called.BeginOnTerminal(_server.Address, line.Split('|'), _clock);
        await _asked.Task.WaitAsync(Started.Patience);

        foreach (var second in Enumerable.Range(1, 6))
        {
            _clock.Advance(1);
            await Poll.UntilAsync(
                () => waiting.Said.Contains($"\r\u001b[Klock 'k': place 1 of 1, {second}.0s", StringComparison.Ordinal),
                "the place", Started.Patience);
        }

        waiting.Signals.Take(SigTerm);
        var (_, _, error) = await waiting.EndAsync();
        Assert.Equal(6, _looks);
        Assert.Single(error.Split('\n'), said => said.Contains("is not ready: store", StringComparison.Ordinal));
        Assert.Contains($"1.0s\r\u001b[Klockctl: {_server.Address} is not ready", error, StringComparison.Ordinal);
        Assert.EndsWith("6.0s\r\u001b[K", error, StringComparison.Ordinal);
    }

    private Task LooksAsync(int count) =>
        Poll.UntilAsync(() => Volatile.Read(ref _looks) >= count, $"{count} looks at the lock", Started.Patience);

    private async Task AnswerAsync(HttpContext context)
    {
        var path = context.Request.Path.Value!;
        if (path.EndsWith("/acquire", StringComparison.Ordinal))
        {
            // Held open, as the server does with a request that waits.
            _asked.TrySetResult();
            var gone = new TaskCompletionSource();
            await using var end = context.RequestAborted.Register(gone.SetResult);
            await gone.Task;
            return;
        }

        var (status, answer) = path switch
        {
            "/health/live" => (200, """{"status":"live"}"""),
            "/health/ready" => (503, """{"status":"notReady","failing":["store"]}"""),
            "/v1/locks/k" when _state == NotLoaded => (503, """{"status":503,"detail":"No answer."}"""),
            "/v1/locks/k" => (
                200,
                $$"""{"key":"k","state":"{{_state}}","waiterCount":1,"waiters":[{"name":"me","position":1}]}"""),
            _ => (200, """{"status":"unknown"}"""),
        };
        if (path == "/v1/locks/k")
        {
            Interlocked.Increment(ref _looks);
        }

        context.Response.StatusCode = status;
        context.Response.ContentType = "application/json";
        await context.Response.WriteAsync(answer);
    }
}
