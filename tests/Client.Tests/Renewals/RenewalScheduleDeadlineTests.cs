using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>The times at which a lease is renewed, retried and reused, each also after a renewal.</summary>
public sealed class RenewalScheduleDeadlineTests
{
    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);
    private static readonly TimeSpan Start = TimeSpan.FromSeconds(300);

    /// <summary>The grid is a twentieth of the TTL, and at most 250 ms.</summary>
    [Theory]
    [InlineData(30, 250)]
    [InlineData(3.6, 180)]
    public void Renewal_AfterAThirdOfTheTtl_IsRoundedDownToItsGrid(double seconds, int gridMilliseconds)
    {
        var (ttl, grid) = (TimeSpan.FromSeconds(seconds), TimeSpan.FromMilliseconds(gridMilliseconds));
        var due = 2001 * grid;
        var schedule = ScheduleOf(ttl, due - (ttl / 3) - Tick);
        AssertAttemptDueAt(due - grid, schedule);

        schedule.MarkRenewed(new(RenewOutcome.Renewed, ttl, due + grid - (ttl / 3)), due - grid);

        AssertAttemptDueAt(due + grid, schedule);
    }

    /// <summary>A retry waits for a quarter of the validity, a hundredth of the TTL or 20 ms, whichever is longest.
    /// </summary>
    [Theory]
    [InlineData(1, 400, 100, 75)]
    [InlineData(1, 70, 20, 20)]
    [InlineData(5, 150, 50, 50)]
    public void Retry_AfterEachFailure_WaitsForTheLongestOfItsPauses(int ttl, int left, int first, int second)
    {
        var schedule = ScheduleOf(TimeSpan.FromSeconds(ttl), Start);
        var now = schedule.ValidUntil - TimeSpan.FromMilliseconds(left);
        foreach (var pause in new[] { first, second })
        {
            schedule.MarkFailed(now);
            now += TimeSpan.FromMilliseconds(pause);

            AssertAttemptDueAt(now, schedule);
        }
    }

    [Fact]
    public void Lease_AfterEachRenewal_MayBeReusedUntilHalfOfItsTtlIsLeft()
    {
        var ttl = TimeSpan.FromSeconds(8);
        var schedule = ScheduleOf(ttl, Start);
        foreach (var countedFrom in new[] { Start, Start + TimeSpan.FromSeconds(3) })
        {
            schedule.MarkRenewed(new(RenewOutcome.Renewed, ttl, countedFrom), countedFrom);
            var last = Drift.HolderDeadline(countedFrom, ttl) - (ttl / 2);

            Assert.Equal((true, false), (schedule.IsFreshAt(last), schedule.IsFreshAt(last + Tick)));
        }
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(0, false)]
    public void Renewal_ForEachHolder_IsPlannedOnlyBeforeItsMaxHoldEnds(long ticks, bool isPlanned)
    {
        var due = Start + TimeSpan.FromSeconds(10);
        var schedule = ScheduleOf(TimeSpan.FromSeconds(30), Start, HoldingFor(10));
        Assert.Equal(isPlanned, schedule.IsAttemptDueAt(due));

        schedule.BeginTenure(HoldingFor(4), Start + TimeSpan.FromSeconds(6));

        Assert.Equal(isPlanned, schedule.IsAttemptDueAt(due));

        AcquireOptions HoldingFor(int seconds) =>
            new() { MaxHold = TimeSpan.FromSeconds(seconds) + TimeSpan.FromTicks(ticks) };
    }

    private static void AssertAttemptDueAt(TimeSpan due, RenewalSchedule schedule) =>
        Assert.Equal((false, true), (schedule.IsAttemptDueAt(due - Tick), schedule.IsAttemptDueAt(due)));

    private static RenewalSchedule ScheduleOf(TimeSpan ttl, TimeSpan sentAt, AcquireOptions? options = null) => new(
        new LockGrant
        {
            Key = Some.Key,
            LeaseId = Some.Lease(1),
            Token = new(1),
            Ttl = ttl,
            ValidFor = ttl,
            CountedFrom = sentAt,
        },
        options ?? new());
}
