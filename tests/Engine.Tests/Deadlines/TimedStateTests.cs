using LockActors.Deadlocks;
using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The parts of a machine that forget something after a time, each over two rounds.</summary>
public sealed class TimedStateTests
{
    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);
    private static readonly TimeSpan[] Rounds = [TimeSpan.FromSeconds(1000), TimeSpan.FromSeconds(2000)];

    [Fact]
    public void ReadLock_WithAHundredReadersInOneWindow_IsHotUntilTheNextWindowEnds()
    {
        var rate = new ReaderRate();
        foreach (var start in Rounds)
        {
            var lastInWindow = start + TimeSpan.FromSeconds(0.1) - Tick;
            for (var reader = 1; reader < 100; reader++)
            {
                rate.OnJoined(start);
            }

            Assert.False(rate.IsHot(lastInWindow));
            rate.OnJoined(lastInWindow);

            AssertEndsAt(start + TimeSpan.FromSeconds(0.2), now => rate.IsHot(now));
        }
    }

    [Fact]
    public void Caching_AfterEachRecallByAnotherProcess_IsSuspendedFromTheRecallAndFromTheReturn()
    {
        var yield = TimeSpan.FromMilliseconds(20);
        var cache = new LeaseCacheState(hasWaitQueue: true);
        foreach (var start in Rounds)
        {
            cache.Begin(this, start, hasThirdPartyClients: false);
            cache.OnWantedElsewhere(start);
            AssertEndsAt(start + yield, cache.Yields);

            var returned = start + TimeSpan.FromSeconds(1);
            cache.End(returned);
            AssertEndsAt(returned + yield, cache.Yields);
        }
    }

    [Theory]
    [InlineData(-1, false)]
    [InlineData(0, true)]
    public void Caching_BesideThirdPartyClients_GetsANewPeriodOnlyAfterAWholePause(long ticks, bool isNew)
    {
        var cache = new LeaseCacheState(hasWaitQueue: true);
        cache.Begin(this, Rounds[0], hasThirdPartyClients: true);
        var returned = Rounds[0] + TimeSpan.FromSeconds(9);
        cache.End(returned);
        var next = returned + TimeSpan.FromSeconds(1) + TimeSpan.FromTicks(ticks);

        cache.Begin(this, next, hasThirdPartyClients: true);

        Assert.Equal(isNew, cache.MayCache(next));
    }

    [Fact]
    public void CachedLease_AfterEachUnansweredRecall_IsReliedOnUntilThatRecallTimesOut()
    {
        var cache = new LeaseCacheState(hasWaitQueue: true);
        var waiter = Waiter.Rent(new(1), Some.LockRequest(2, wait: 60), Some.Lease(2), service: 0, Rounds[0]);
        cache.Begin(this, Rounds[0], hasThirdPartyClients: false);
        foreach (var start in Rounds)
        {
            Assert.True(cache.TryRecall(waiter, new(), start));

            AssertEndsAt(start + TimeSpan.FromSeconds(0.1), cache.ReliesOnRecall);
            cache.OnVerified();
        }
    }

    [Theory]
    [InlineData(4, 4)]
    [InlineData(3600, 30)]
    public void Wait_ThatAHolderReportsAgain_IsRememberedFromItsLatestReport(double memory, double kept)
    {
        var edges = new WaitForEdges();
        var awaited = new AwaitedLock("other", "request", DateTimeOffset.UnixEpoch);
        foreach (var start in new[] { Rounds[0], Rounds[0] + TimeSpan.FromSeconds(3) })
        {
            edges.Add(awaited, TimeSpan.FromSeconds(memory), start);

            AssertEndsAt(start + TimeSpan.FromSeconds(kept), now => edges.At(now).Count == 1);
        }
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 0)]
    public void Expiries_ThatArePresumed_AreReportedOnlyByAGrantSoonAfterTheLatest(long ticks, int reported)
    {
        var expiries = new PresumedExpiries();
        foreach (var start in Rounds)
        {
            expiries.Add(new() { Kind = LockEventKind.Expired }, start + TimeSpan.FromSeconds(5), start);
        }

        var decision = new Decision();
        expiries.Confirm(decision, Rounds[1] + TimeSpan.FromSeconds(7) + TimeSpan.FromTicks(ticks));

        Assert.Equal(reported, decision.Facts.Length);
    }

    [Theory]
    [InlineData(-1, true)]
    [InlineData(0, false)]
    public void Turn_AfterABreakAsLongAsTheGap_BeginsAgain(long ticks, bool counts)
    {
        var turn = new Turn();
        turn.OnGranted(Rounds[0]);
        turn.OnFree(Rounds[0]);
        var next = Rounds[0] + TimeSpan.FromSeconds(1.1) + TimeSpan.FromTicks(ticks);

        turn.OnGranted(next);

        Assert.Equal(counts, turn.IsOver(next + TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public void Turns_OfALockThatIsAlwaysHeld_EachLastThreeSeconds()
    {
        var turn = new Turn();
        foreach (var start in Rounds)
        {
            // The first grant after a break does not count.
            turn.OnGranted(start);
            turn.OnGranted(start);

            var end = start + TimeSpan.FromSeconds(3);
            AssertEndsAt(end, now => !turn.IsOver(now));
            turn.OnEnded(isWanted: true, end);
        }
    }

    [Fact]
    public void Waiter_ThatHasMigrated_MayHaveLeftALeaseForItsTtl()
    {
        var rig = new Rig();
        rig.Acquire(1);
        rig.Acquire(2, wait: 60, ttl: 12);
        var migration = new MigrationState(rig.Leave(), rig.Now);

        AssertEndsAt(rig.Now + TimeSpan.FromSeconds(12), migration.MayHaveLeftALease);
    }

    [Fact]
    public void Machine_AfterEachRelease_RemembersItForTheGivenTime()
    {
        var memory = TimeSpan.FromSeconds(7);
        var rig = new Rig();
        for (var request = 1; request <= 2; request++)
        {
            rig.Acquire(request);
            rig.Advance(3);
            rig.Release(request);

            AssertEndsAt(rig.Now + memory, now => !rig.Machine.IsIdle(new(now, 0), memory));
        }
    }

    [Fact]
    public void Try_AtALeaseThatAnotherProcessCaches_PollsUntilTheRecallTimesOut()
    {
        var waiter = Waiter.Rent(new(1), Some.LockRequest(1), Some.Lease(1), service: 0, Rounds[0]);
        var cached = CacheTag.Of(7);
        waiter.NextTry(cached, Rounds[0]);

        AssertEndsAt(Rounds[0] + TimeSpan.FromSeconds(0.1), now => waiter.NextTry(cached, now) is not null);
    }

    [Fact]
    public void Waiter_ThatTurnsOutToWaitForAHolder_GetsItsOwnTimeoutBack()
    {
        var waiter = Waiter.Rent(new(1), Some.LockRequest(1, wait: 0.05), Some.Lease(1), service: 0, Rounds[0]);
        waiter.BeginSettling(Rounds[1]);

        waiter.EndSettling();

        Assert.Equal(Rounds[0] + TimeSpan.FromSeconds(0.05), waiter.WaitUntil);
    }

    private static void AssertEndsAt(TimeSpan end, Func<TimeSpan, bool> lasts) =>
        Assert.Equal((true, false), (lasts(end - Tick), lasts(end)));
}
