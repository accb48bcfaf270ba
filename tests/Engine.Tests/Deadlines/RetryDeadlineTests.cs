using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The ends of the repetitions that follow a failed or a refused write.</summary>
public sealed class RetryDeadlineTests
{
    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);

    /// <summary>The write may have arrived just before a repetition, so its lease may expire that much later.</summary>
    [Fact]
    public void Removal_OfEachAbandonedWrite_IsRepeatedThreeTimesAndTriedForLongerEachTime()
    {
        var writes = new AbandonedWrites(StoreMode.Silo, sharesReaders: false);
        for (var round = 1; round <= 2; round++)
        {
            var failedAt = TimeSpan.FromHours(round);
            var until = failedAt + TimeSpan.FromSeconds(30);
            var stale = default(StaleLeases);
            writes.Watch(new(Some.Lease(round), until, UnlessExtended: false), held: default, failedAt);

            foreach (var (due, longer) in new[] { (1, 2), (3, 4), (7, 8) })
            {
                writes.RepeatDue(ref stale, held: default, granting: null, failedAt + TimeSpan.FromSeconds(due) - Tick);
                Assert.Equal(0, stale.Count);
                writes.RepeatDue(ref stale, held: default, granting: null, failedAt + TimeSpan.FromSeconds(due));

                stale.RemoveExpired(until + TimeSpan.FromSeconds(longer) - Tick, mayBeExtended: false);
                Assert.True(stale.Contains(Some.Lease(round)));
                stale.RemoveExpired(until + TimeSpan.FromSeconds(longer), mayBeExtended: false);
                Assert.Equal(0, stale.Count);
            }

            writes.RepeatDue(ref stale, held: default, granting: null, failedAt + TimeSpan.FromMinutes(30));
            Assert.Equal(0, stale.Count);
        }
    }

    [Fact]
    public void LongPoll_OfEachRequestWhoseLimitIsRefused_LastsForThePauseAndTwoSeconds()
    {
        var rig = Rig.OnStore(sharesReaders: true);
        for (var request = 1; request <= 2; request++)
        {
            rig.Acquire(Some.LockRequest(request, wait: 60, hold: 1) with { Mode = LockMode.Semaphore, Limit = 2 });
            rig.Advance(0.3);
            Assert.Empty(rig.Refused(StoreRefusalKind.OtherLimit));
            var end = rig.Now + TimeSpan.FromMilliseconds(2_050);

            // The second write is slow, and finds the permits taken.
            Assert.Empty(rig.AdvanceTo(end - Tick));
            Assert.Empty(rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 0.1));
            rig.AdvanceTo(end).To(request, AnswerKind.Queued);

            rig.Cancel(request);
            rig.Advance(1);
        }
    }
}
