using LockActors.Client;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Sqlite.Tests;

/// <summary>Processes that share a file.</summary>
public sealed class MultiProcessTests : FileTestBase
{
    [Theory]
    [InlineData(null)]
    [InlineData("named")]
    public async Task Clients_WithAndWithoutDependencyInjection_ExcludeEachOther(string? name)
    {
        var services = new ServiceCollection();
        (name is null ? services.AddLockClient() : services.AddLockClient(name)).UseFile(Path);
        await using var provider = services.BuildServiceProvider();
        await using var plain = FileLocks.Create(Path);
        var first = await provider.GetRequiredKeyedService<ILockClient>(name).AcquireAsync("a");

        Assert.Null(await plain.TryAcquireAsync("a"));
        await first.DisposeAsync();
        await using var second = await plain.AcquireAsync("a");
        Assert.True(second.Token > first.Token);
    }

    [Fact]
    public async Task Waiters_AreWokenInTheirOrder_BeforeAProcessThatAsksAgain()
    {
        var (one, two, three) = (Process(), Process(), Process());
        var first = (await AskAsync(one)).Grant!;
        var second = await QueueAsync(two, place: 1);
        var third = await QueueAsync(three, place: 2);

        await one.ReleaseAsync("a", first.LeaseId);
        var again = AskAsync(one, waits: true);

        await two.ReleaseAsync("a", (await second).Grant!.LeaseId);
        await three.ReleaseAsync("a", (await third).Grant!.LeaseId);
        Assert.True((await again).Grant!.Token > (await third).Grant!.Token);
    }

    [Fact]
    public async Task Readers_HoldTogetherWithOneToken_UntilAWriterWaits()
    {
        var first = (await AskAsync(Process(), LockMode.Shared)).Grant!;
        Assert.Equal(first.Token, (await AskAsync(Process(), LockMode.Shared)).Grant!.Token);

        var writer = await QueueAsync(Process(), place: 1);

        Assert.Equal(LockOutcome.Busy, (await AskAsync(Process(), LockMode.Shared)).Outcome);
        Assert.Equal(2, (await Process().GetAsync("a")).HolderCount);
        Assert.Equal(RevokeOutcome.Revoked, await Process().RevokeAsync("a"));
        Assert.True((await writer).Grant!.Token > first.Token);
    }

    [Fact]
    public async Task Permits_AreCountedOverAllProcesses_WithATokenEach()
    {
        var (one, two) = (Process(), Process());
        var tokens = new List<FencingToken>();
        foreach (var process in new[] { one, two, one })
        {
            tokens.Add((await AskAsync(process, LockMode.Semaphore)).Grant!.Token);
        }

        Assert.Distinct(tokens);
        Assert.Equal(LockOutcome.Busy, (await AskAsync(two, LockMode.Semaphore)).Outcome);
        Assert.Equal(LockOutcome.Busy, (await AskAsync(Process(), LockMode.Semaphore)).Outcome);
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Holder_BesideOneThatDied_KeepsItsLock(LockMode mode)
    {
        var living = Process();
        await AskAsync(Process(), mode);
        Clock.Advance(20);
        var grant = (await AskAsync(living, mode)).Grant!;
        Clock.Advance(20);

        Assert.Equal(RenewOutcome.Renewed, (await living.RenewAsync("a", grant.LeaseId, Minute)).Outcome);
        Assert.Equal(1, (await Process().GetAsync("a")).HolderCount);
    }

    [Theory]
    [InlineData(5, 25)]
    [InlineData(40, -10)]
    [InlineData(110, 20)]
    public void Term_OfAnEarlierBoot_LastsItsWholeLengthInThisOneAtLeast(int uptime, int left) => Assert.Equal(
        TimeSpan.FromSeconds(left),
        new MonotonicInterval(TimeSpan.FromSeconds(100), TimeSpan.FromSeconds(30)).Left(TimeSpan.FromSeconds(uptime)));

    [Fact]
    public async Task Rows_OfFreeLocks_AreSwept_AndTokensStillRise()
    {
        var first = Process();
        await first.RenewAsync("held", (await AskAsync(first, key: "held")).Grant!.LeaseId, 5 * Minute);
        Clock.Advance(1);
        var expired = (await AskAsync(first)).Grant!;
        Clock.Advance(61);

        await Process().GetAsync("other");

        Assert.Equal("held", Sql("SELECT group_concat(key) FROM locks"));
        Clock.StepWall(-TimeSpan.FromDays(1));
        Assert.True((await AskAsync(Process())).Grant!.Token > expired.Token);
    }

    [Fact]
    public void Sweep_GoesOnWhereItStopped_AndBeginsAgainAfterTheLastRow()
    {
        using var file = new LeaseFile(Path, Clock);
        Sql("INSERT INTO locks VALUES ('a', 9, NULL), ('b', 9, NULL), ('c', 1, NULL)");

        Assert.Equal(["a,b,c", "a,b", ""], [SweepTwo(below: 9), SweepTwo(below: 9), SweepTwo(below: 10)]);

        string SweepTwo(long below)
        {
            Assert.True(file.TryBegin(flushes: false));
            file.Sweep(rows: 2, below, Clock.Now);
            file.Commit();
            return $"{Sql("SELECT group_concat(key) FROM locks")}";
        }
    }

    [Fact]
    public async Task HealthCheck_WritesToTheFile_BecauseAFullDiskStillServesReads()
    {
        await using var store = new FileLeaseStore(Path, Clock, Minute);
        Sql("CREATE TRIGGER full BEFORE INSERT ON locks BEGIN SELECT RAISE(FAIL, 'no room'); END");

        Assert.True((await store.LoadAsync("spare")).IsKnown);
        Assert.NotNull(await store.CheckAsync("spare"));
    }

    private async Task<Task<AcquireReply>> QueueAsync(ILockService process, long place)
    {
        // The clock is paused: a step between a poll and its commit would move the waiter back by that step.
        var waiting = AskAsync(process, waits: true, waited: TimeSpan.FromSeconds(1.0 / place));
        await Poll.UntilAsync(
            () => place.Equals(Sql("SELECT json_array_length(state, '$.line') FROM locks")), "its place", Minute);
        return waiting;
    }
}
