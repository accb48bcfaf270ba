using System.Diagnostics;
using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>Locks that commands share, and locks that outlast a short command.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class LockOptionTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private readonly Server _server = shared.Server;

    /// <summary>Of this test alone.</summary>
    private readonly string _key = $"shared-{Guid.NewGuid():N}";

    [Fact]
    public async Task Run_WithATtlAndAScope_HoldsALeaseThatTheScopeCanEnter()
    {
        var scope = ReentrancyScope.New().Reveal();
        using var run = Started.LockCtl(_server.Address, "run", _key, "--ttl", "7m", "--scope", scope, "cat");
        await _server.HeldAsync(_key);

        Assert.Equal(TimeSpan.FromMinutes(7), (await _server.Service.GetAsync(_key)).Holder?.Ttl);
        var again = await Called.LockCtlAsync(_server.Address, "acquire", _key, "--wait", "0", "--scope", scope);
        Assert.Equal(0, again.Code);
    }

    [Fact]
    public async Task Acquire_Shared_LetsOtherReadersInAndNoWriter()
    {
        string[] line = ["acquire", _key, "--wait", "0", "--ttl", "10m"];
        var first = await Called.LockCtlAsync(_server.Address, [.. line, "--shared"]);
        var second = await Called.LockCtlAsync(_server.Address, [.. line, "--shared"]);
        var writer = await Called.LockCtlAsync(_server.Address, line);

        Assert.Equal((0, 0, ExitCodes.NotAcquired), (first.Code, second.Code, writer.Code));
        Assert.Equal(2, (await _server.Service.GetAsync(_key)).HolderCount);
    }

    [Fact]
    public async Task Run_Shared_RunsBesideAnother()
    {
        using var first = Started.LockCtl(_server.Address, "run", _key, "--shared", "--", "cat");
        await _server.HeldAsync(_key);
        using var second = Started.LockCtl(_server.Address, "run", _key, "--shared", "--wait", "0", "--", "true");
        using var writer = Started.LockCtl(_server.Address, "run", _key, "--wait", "0", "--", "true");

        Assert.Equal(0, await second.ExitCodeAsync());
        Assert.Equal(ExitCodes.NotAcquired, await writer.ExitCodeAsync());
        first.CloseInput();
        Assert.Equal(0, await first.ExitCodeAsync());
        Assert.Equal(LockState.Free, (await _server.Service.GetAsync(_key)).State);
    }

    [Fact]
    public async Task Acquire_WithALimit_TakesPermitsUntilNoneIsLeft()
    {
        string[] line = ["acquire", _key, "--wait", "0", "--ttl", "10m", "--limit", "3"];
        var two = await Called.LockCtlAsync(_server.Address, [.. line, "--permits", "2"]);
        var tooMany = await Called.LockCtlAsync(_server.Address, [.. line, "--permits", "2"]);
        var one = await Called.LockCtlAsync(_server.Address, line);
        var full = await Called.LockCtlAsync(_server.Address, line);

        Assert.Equal(
            (0, ExitCodes.NotAcquired, 0, ExitCodes.NotAcquired), (two.Code, tooMany.Code, one.Code, full.Code));
    }

    [Theory]
    [InlineData("acquire")]
    [InlineData("run")]
    public async Task Command_WithAnotherLimit_NeedsTheFlagThatItsRejectionNames(string command)
    {
        const string Flag = "--allow-mixed-limits";
        string[] line = [command, _key, "--wait", "0", "--limit", "2"];
        string[] rest = command == "run" ? ["--", "true"] : [];
        await Called.LockCtlAsync(_server.Address, ["acquire", _key, "--ttl", "10m", "--limit", "1"]);

        var rejected = await Called.LockCtlAsync(_server.Address, [.. line, .. rest]);
        using var allowed = Started.LockCtl(_server.Address, [.. line, Flag, .. rest]);

        Assert.Contains(Flag, rejected.Error, StringComparison.Ordinal);
        Assert.Equal(0, await allowed.ExitCodeAsync());
    }

    [Fact]
    public async Task Run_WithALimit_RunsBesideAnotherUntilThePermitsAreTaken()
    {
        string[] line = ["run", _key, "--limit", "2", "--wait", "0"];
        using var first = Started.LockCtl(_server.Address, [.. line, "--", "cat"]);
        await _server.HeldAsync(_key);
        using var second = Started.LockCtl(_server.Address, [.. line, "--", "true"]);
        Assert.Equal(0, await second.ExitCodeAsync());

        using var both = Started.LockCtl(_server.Address, [.. line, "--permits", "2", "--", "true"]);
        Assert.Equal(ExitCodes.NotAcquired, await both.ExitCodeAsync());
        first.CloseInput();
        Assert.Equal(0, await first.ExitCodeAsync());
    }

    [Fact]
    public async Task Run_AtLeast_HoldsTheLockUntilThen_AndReleasesIt()
    {
        var since = Stopwatch.GetTimestamp();
        using var run = Started.LockCtl(
            _server.Address, "run", _key, "--at-least", "1500ms", "--", "sh", "-c", "exit 3");

        Assert.Equal(3, await run.ExitCodeAsync());

        Assert.True(Stopwatch.GetElapsedTime(since) >= TimeSpan.FromSeconds(1.5));
        Assert.Equal(LockState.Free, (await _server.Service.GetAsync(_key)).State);
    }

    [Fact]
    public async Task Run_AtLeast_ThatIsToldToEnd_LeavesTheLockTaken()
    {
        using var run = Started.LockCtl(
            _server.Address, "run", _key, "--at-least", "10m", "--", "sh", "-c", "echo; cat");
        await run.ReadLineAsync();
        run.Signal(15);

        await run.ExitCodeAsync();

        Assert.Equal(LockState.Held, (await _server.Service.GetAsync(_key)).State);
    }

    [Fact]
    public async Task Run_AtLeastLongerThanALease_IsRefusedWithTheLimit()
    {
        var run = await Called.LockCtlAsync(_server.Address, "run", _key, "--at-least", "11m", "--", "true");

        Assert.Equal(
            (ExitCodes.Usage,
                "lockctl: --at-least exceeds the maximum TTL. The time to live (--at-least) is 11m; "
                + "it must be 100ms to 10m.\n"),
            (run.Code, run.Error));
        Assert.Equal(LockState.Free, (await _server.Service.GetAsync(_key)).State);
    }
}
