using LockActors.TestKit;

namespace LockActors.Sqlite.Tests;

/// <summary>The monotonic clock of one boot says nothing about a lease of another boot or machine.</summary>
public sealed class BootTests : FileTestBase
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Theory]
    [InlineData(1, 100, 0)]
    [InlineData(100, 1, 0)]
    [InlineData(1, 100, 14)]
    [InlineData(1, 100, -1000)]
    public async Task Lease_OfAnotherBoot_LastsItsTtlFromWhenItIsFirstSeen(int uptime, int nextUptime, int wallHours)
    {
        await AskAsync(Process(ClockAt(uptime * Hour, TimeSpan.Zero)));
        var clock = await RebootAsync(nextUptime * Hour, wallHours * Hour);

        Assert.Equal(LockOutcome.Busy, (await AskAsync(Process(clock))).Outcome);
        clock.Advance(29);
        Assert.Equal(LockOutcome.Busy, (await AskAsync(Process(clock))).Outcome);
        clock.Advance(1);
        Assert.True((await AskAsync(Process(clock))).IsGranted);
    }

    [Fact]
    public async Task Lease_ThatWasCarriedOverOnce_GetsOnlyItsRemainingTimeInTheNextBoot()
    {
        await AskAsync(Process());
        Process(await RebootAsync(Hour, TimeSpan.Zero));
        var clock = await RebootAsync(Hour, TimeSpan.FromSeconds(20));

        Assert.Equal(LockOutcome.Busy, (await AskAsync(Process(clock))).Outcome);
        clock.Advance(10);
        Assert.True((await AskAsync(Process(clock))).IsGranted);
    }

    [Fact]
    public async Task Lease_OfYesterdaysBoot_DoesNotRefuseTodaysJob()
    {
        await AskAsync(Process());

        Assert.Equal(LockOutcome.Granted, (await AskAsync(Process(await RebootAsync(Hour, 24 * Hour)))).Outcome);
    }

    [Fact]
    public async Task Lease_OfAnEarlierReleaseThatBeginsInTheFuture_LastsItsTtlFromWhenItIsFirstSeen()
    {
        await AskAsync(Process(ClockAt(100 * Hour, TimeSpan.Zero)));
        await EndAllAsync();
        Sql("DROP TABLE IF EXISTS boot; UPDATE locks SET state = json_remove(state, '$.leases[0].term.endsBy')");

        Assert.Equal(LockOutcome.Busy, (await AskAsync(Process())).Outcome);
        Clock.Advance(30);
        Assert.True((await AskAsync(Process())).IsGranted);
    }

    [Fact]
    public async Task Lease_OfAnEarlierReleaseThatHasExpired_IsNotRevived()
    {
        File.Copy(StoredData.PathOf("file-1", "locks.db"), Path);
        Clock.Advance(30);

        Assert.True((await AskAsync(Process(), key: "Exclusive")).IsGranted);
    }

    [SkippableFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Open_InAnotherTimeNamespace_IsRefusedBesideALiveProcessAndKeepsItsLeaseAfterwards()
    {
        var command = await OtherProcess.UnsharedAsync("true", "--time", "--monotonic=86400", "--fork", "--kill-child");
        await HoldAsync();

        Assert.Contains("time namespace", await OtherProcess.TryAsync(Path, command));
        await EndAllAsync();
        Assert.Equal("busy", await OtherProcess.TryAsync(Path, command));
    }

    private static SimClock ClockAt(TimeSpan uptime, TimeSpan wallTimePassed)
    {
        var clock = new SimClock();
        var step = uptime - clock.Now;
        clock.Advance(step);
        clock.StepWall(wallTimePassed - step);
        return clock;
    }

    /// <summary>Ends all processes, and makes the file one that another boot has written.</summary>
    private async Task<SimClock> RebootAsync(TimeSpan uptime, TimeSpan wallTimePassed)
    {
        await EndAllAsync();
        Sql("CREATE TABLE IF NOT EXISTS boot (id TEXT); UPDATE boot SET id = 'another'");
        return ClockAt(uptime, wallTimePassed);
    }
}
