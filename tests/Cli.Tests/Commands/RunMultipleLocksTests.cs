using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>lockctl run with several locks, which are held all or none.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class RunMultipleLocksTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private const int SigInt = 2;

    private readonly Server _server = shared.Server;

    /// <summary>Two locks of this test alone, in the order in which they are taken.</summary>
    private readonly string _a = $"several/a-{Guid.NewGuid():N}";
    private readonly string _b = $"several/b-{Guid.NewGuid():N}";

    [Fact]
    public async Task Command_RunsWhileAllLocksAreHeld_AndKnowsTheirTokens()
    {
        using var run = Started.LockCtl(
            _server.Address, "run", _b, "--and", _a, "--and", _b, "--", "sh", "-c",
            "echo $LOCK_KEY $LOCK_TOKEN; set -- $LOCK_TOKENS; echo $# $1 $2; cat");

        var (first, all) = (await run.ReadLineAsync(), await run.ReadLineAsync());

        var (a, b) = (await TokenOfAsync(_a), await TokenOfAsync(_b));
        Assert.Equal(($"{_b} {b}", $"2 {b} {a}"), (first, all));
        run.CloseInput();
        Assert.Equal(0, await run.ExitCodeAsync());
        await AssertFreeAsync(_server, _a, _b);
    }

    [Fact]
    public async Task Command_WhenOneLockIsLost_IsStopped_AndTheOtherIsFree()
    {
        using var run = Started.LockCtl(
            _server.Address, "run", _a, "--and", _b, "--ttl", "12s", "--", "sh", "-c", "echo up; exec sleep 995");
        Assert.Equal("up", await run.ReadLineAsync());

        Assert.Equal(RevokeOutcome.Revoked, await _server.Service.RevokeAsync(_b));

        Assert.Equal(ExitCodes.Lost, await run.ExitCodeAsync());
        Assert.Contains(
            $"lockctl: lock '{_b}' is lost: stopping the command\n", await run.Error, StringComparison.Ordinal);
        await AssertFreeAsync(_server, _a);
    }

    [Theory]
    [InlineData("0", "0 s")]
    [InlineData("100ms", "0.1 s")]
    public async Task Wait_ThatEnds_NamesTheMissingLock_AndHoldsNone(string wait, string said)
    {
        await _server.TakeAsync(_b);

        var (code, _, error) = await Called.LockCtlAsync(
            _server.Address, "run", _b, "--and", _a, "--wait", wait, "--", "true");

        Assert.Equal(ExitCodes.NotAcquired, code);
        Assert.Contains($"'{_b}' was not acquired within {said}", error, StringComparison.Ordinal);
        await AssertFreeAsync(_server, _a);
    }

    [Fact]
    public async Task Signal_WhileWaiting_LeavesNothingHeld_OnASlowServerToo()
    {
        await using var server = await Server.StartAsync(new SlowReleases());
        await server.TakeAsync(_b);
        var waiting = Called.Begin(server.Address, ["run", _a, "--and", _b, "--", "true"]);
        await server.WaitersAsync(_b, 1);
        await server.HeldAsync(_a);

        waiting.Signals.Take(SigInt);

        Assert.Equal(ExitCodes.Signal + SigInt, (await waiting.EndAsync()).Code);
        await AssertFreeAsync(server, _a);
        await server.WaitersAsync(_b, 0);
    }

    [Fact]
    public async Task Limit_IsThatOfEachLock()
    {
        string[] options = ["--limit", "2", "--wait", "0", "--"];
        using var first = Started.LockCtl(_server.Address, ["run", _a, "--and", _b, .. options, "cat"]);
        await _server.HeldAsync(_b);

        var second = await Started.LockCtlAsync(_server.Address, ["run", _b, "--and", _a, .. options, "true"]);
        var both = await Called.LockCtlAsync(_server.Address, ["run", _b, "--permits", "2", .. options, "true"]);

        Assert.Equal((0, ExitCodes.NotAcquired), (second.Code, both.Code));
        first.CloseInput();
        Assert.Equal(0, await first.ExitCodeAsync());
    }

    [Fact]
    public async Task Progress_TellsOfTheLockThatIsWaitedFor()
    {
        var clock = new SimClock();
        await _server.TakeAsync(_b);
        var waiting = Called.BeginOnTerminal(
            _server.Address, ["run", _b, "--and", _a, "--holder", "me", "--", "true"], clock);
        await _server.WaitersAsync(_b, 1);

        clock.Advance(1);

        await Poll.UntilAsync(
            () => waiting.Said.Contains($"lock '{_b}': place 1 of 1, 1.0s", StringComparison.Ordinal),
            "the place", Started.Patience);
        waiting.Signals.Take(SigInt);
        Assert.Equal(ExitCodes.Signal + SigInt, (await waiting.EndAsync()).Code);
    }

    /// <summary>An application that holds the second lock and wants the first would wait for good.</summary>
    [Fact]
    public async Task Run_TellsWhatItWaitsFor_SoThatADeadlockIsFound()
    {
        await _server.TakeAsync(_b);
        var waiting = Called.Begin(_server.Address, ["run", _a, "--and", _b, "--", "true"]);
        await _server.WaitersAsync(_b, 1);

        try
        {
            await Poll.UntilAsync(
                async () => (await _server.Service.GetAsync(_a)).Holder?.WaitsFor.Contains(_b) == true,
                "what the holder waits for", TimeSpan.FromSeconds(5));
        }
        finally
        {
            waiting.Signals.Take(SigInt);
            await waiting.EndAsync();
        }
    }

    [Fact]
    public async Task Locks_MoreThanARunTakes_AreAUsageError()
    {
        const string Nowhere = "http://127.0.0.1:1";

        // The first one twice.
        Task<(int Code, string Output, string Error)> RunAsync(int count) => Called.LockCtlAsync(
            Nowhere,
            ["run", "0", .. Enumerable.Range(0, count).SelectMany(key => new[] { "--and", $"{key}" }), "--", "true"]);
        var most = await RunAsync(64);
        var tooMany = await RunAsync(65);

        Assert.Equal(ExitCodes.NoServer, most.Code);
        Assert.Equal(
            (ExitCodes.Usage, "", "lockctl: KEY and --and name 65 different locks; a run takes at most 64\n"), tooMany);
    }

    private static async Task AssertFreeAsync(Server server, params string[] keys)
    {
        foreach (var key in keys)
        {
            Assert.Equal(LockState.Free, (await server.Service.GetAsync(key)).State);
        }
    }

    private async Task<FencingToken> TokenOfAsync(string key) => (await _server.Service.GetAsync(key)).Holder!.Token;
}
