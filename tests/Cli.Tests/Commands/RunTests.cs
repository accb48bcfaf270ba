using System.Globalization;
using LockActors.Cli.Processes;
using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>lockctl run against a server, each in a process of its own.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class RunTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private const int SigInt = 2;

    /// <summary>Holds the lock until the test closes its standard input.</summary>
    private static readonly string[] UntilInputEnds = ["--", "sh", "-c", "echo $LOCK_TOKEN; cat"];

    private readonly Server _server = shared.Server;

    /// <summary>Of this test alone.</summary>
    private readonly string _key = $"nightly-{Guid.NewGuid():N}";

    [Fact]
    public async Task Runs_OneAfterAnother_NeverOverlap_WithGrowingTokens()
    {
        const int Count = 3;
        var log = Path.GetTempFileName();
        var runs = new List<Started>();
        try
        {
            for (var number = 1; number <= Count; number++)
            {
                runs.Add(Started.LockCtl(
                    _server.Address, "run", _key, "--", "sh", "-c",
                    "echo start $2 $LOCK_TOKEN $LOCK_KEY >> $1; cat; echo end $2 >> $1", "sh", log, $"{number}"));
                await (number == 1 ? _server.HeldAsync(_key) : _server.WaitersAsync(_key, number - 1));
            }

            foreach (var run in runs)
            {
                run.CloseInput();
                Assert.Equal(0, await run.ExitCodeAsync());
            }

            var lines = (await File.ReadAllLinesAsync(log)).Select(line => line.Split(' ')).ToArray();
            Assert.Equal(
                Enumerable.Range(1, Count).SelectMany(number => new[] { $"start {number}", $"end {number}" }),
                lines.Select(line => $"{line[0]} {line[1]}"));
            var starts = lines.Where(line => line[0] == "start").ToArray();
            Assert.Equal(starts.Select(line => line[2]).Order(StringComparer.Ordinal), starts.Select(line => line[2]));
            Assert.Equal(Count, starts.Select(line => line[2]).Distinct().Count());
            Assert.All(starts, line => Assert.Equal(_key, line[3]));
        }
        finally
        {
            runs.ForEach(run => run.Dispose());
            File.Delete(log);
        }
    }

    [Theory]
    [InlineData("0")]
    [InlineData("5m")]
    public async Task Command_ThatEndsBeforeARenewalTellsOfTheRevoke_EndsAsLost(string atLeast)
    {
        using var run = Started.LockCtl(
            _server.Address, ["run", _key, "--ttl", "10m", "--at-least", atLeast, .. UntilInputEnds]);
        await run.ReadLineAsync();

        await _server.Service.RevokeAsync(_key);
        run.CloseInput();

        Assert.Equal(ExitCodes.Lost, await run.ExitCodeAsync());
        Assert.Contains("was lost while the command ran", await run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Command_WhenTheLockIsLost_IsStopped_AlsoOneThatIgnoresIt()
    {
        using var run = Started.LockCtl(
            _server.Address, "run", _key, "--ttl", "3s", "--grace", "200ms", "--", "sh", "-c",
            "trap '' TERM; echo $$; while :; do sleep 0.05; done");
        var command = await run.ReadLineAsync();

        Assert.Equal(RevokeOutcome.Revoked, await _server.Service.RevokeAsync(_key));

        Assert.Equal(ExitCodes.Lost, await run.ExitCodeAsync());
        Assert.DoesNotContain(
            ProcessTree.Of(int.Parse(command!, CultureInfo.InvariantCulture)), member => member.IsRunning);
        Assert.Contains("lost (Revoked)", await run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Signal_WhileTheCommandRuns_IsForTheCommand()
    {
        using var run = Started.LockCtl(
            _server.Address, "run", _key, "--", "sh", "-c",
            "trap 'exit 9' TERM; echo ready; while :; do sleep 0.05; done");
        Assert.Equal("ready", await run.ReadLineAsync());

        run.Signal(Libc.SigTerm);

        Assert.Equal(9, await run.ExitCodeAsync());
        Assert.Equal(LockState.Free, (await _server.Service.GetAsync(_key)).State);
    }

    [Fact]
    public async Task Signal_WhileWaiting_LeavesTheQueue()
    {
        await _server.TakeAsync(_key);
        using var run = Started.LockCtl(_server.Address, "run", _key, "--", "echo", "never");
        await _server.WaitersAsync(_key, 1);

        run.Signal(SigInt);

        Assert.Equal(ExitCodes.Signal + SigInt, await run.ExitCodeAsync());
        await _server.WaitersAsync(_key, 0);
        Assert.Equal("", await run.ReadToEndAsync());
    }

    [Theory]
    [InlineData("exit 7", 7)]
    [InlineData("kill -9 $$", 137)]
    public async Task ExitCode_IsTheCommandsOwn_AndTheLockIsReleased(string script, int expected)
    {
        var (code, _, _) = await Started.LockCtlAsync(_server.Address, "run", _key, "--", "sh", "-c", script);

        Assert.Equal(expected, code);
        Assert.Equal(LockState.Free, (await _server.Service.GetAsync(_key)).State);
    }

    [Fact]
    public async Task Run_OnAServerThatIsSlow_EndsWhenTheLockIsReleased()
    {
        await using var server = await Server.StartAsync(new SlowReleases());

        var (code, _, error) = await Started.LockCtlAsync(server.Address, "run", _key, "--", "true");

        Assert.Equal((0, ""), (code, error));
        Assert.Equal(LockState.Free, (await server.Service.GetAsync(_key)).State);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(75 << 8, 75)]
    [InlineData(255 << 8, 255)]
    [InlineData(Libc.SigTerm, 143)]
    public void ExitCode_OfAWaitStatus_IsThatOfAShell(int status, int expected) =>
        Assert.Equal(expected, WaitStatus.ExitCodeOf(status));

    [Fact]
    public async Task Arguments_ReachTheCommandAsTheyAre()
    {
        var (code, output, _) = await Started.LockCtlAsync(
            _server.Address, "run", "@k", "--", "printf", "[%s]", "", "a b", "--", "--ttl", "@x", "-h", "é*");

        Assert.Equal((0, "[][a b][--][--ttl][@x][-h][é*]"), (code, output));
    }

    [Fact]
    public async Task Lock_ThatIsNotHadInTime_Is75()
    {
        await _server.TakeAsync(_key);

        var now = await Called.LockCtlAsync(_server.Address, "run", _key, "--wait", "0s", "--", "true");
        var soon = await Called.LockCtlAsync(_server.Address, "run", _key, "--wait", "100ms", "--", "true");

        Assert.Equal((ExitCodes.NotAcquired, ExitCodes.NotAcquired), (now.Code, soon.Code));
        Assert.Contains($"'{_key}' was not acquired within 0.1 s", soon.Error, StringComparison.Ordinal);
    }
}
