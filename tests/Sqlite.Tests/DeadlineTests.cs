using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Sqlite.Tests;

/// <summary>The ends of a row's leases and queue entries after a renewal or a reboot, without a file.</summary>
public sealed class DeadlineTests
{
    private const long Wall = 1_800_000_000_000_000;

    private static readonly TimeSpan Start = TimeSpan.FromHours(1);
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);
    private static readonly Guid Process = Some.Request(101).Value;

    private static readonly StoreEffect Write =
        new() { Lease = Some.Lease(1), Request = Some.Request(1), Token = new(1), TokenBlock = 1, Ttl = Ttl };

    private readonly LockRow _row = new();

    [Theory]
    [InlineData(-1, StoreOutcome.Done)]
    [InlineData(0, StoreOutcome.Refused)]
    public void Renewal_AfterAnEarlierRenewal_MustArriveBeforeThatOneExpires(long ticks, StoreOutcome outcome)
    {
        _row.Place(Write, Process, Start);
        var renewedAt = Start + Ttl - Tick;
        Assert.Equal(StoreOutcome.Done, RenewAt(renewedAt));

        Assert.Equal(outcome, RenewAt(renewedAt + Ttl + TimeSpan.FromTicks(ticks)));

        StoreOutcome RenewAt(TimeSpan now)
        {
            _row.Expire(now);
            return _row.Extend(Write, Process, now).Outcome;
        }
    }

    [Fact]
    public void QueueEntry_AfterEachPoll_LastsForOneAndAHalfSeconds()
    {
        var now = Start;
        for (var poll = 0; poll < 2; poll++)
        {
            _row.Enter(Process, now - Start, now);
            now += TimeSpan.FromSeconds(1.5) - Tick;
            _row.Expire(now);
            Assert.Single(_row.Line);
        }

        _row.Expire(now + Tick);
        Assert.Empty(_row.Line);
    }

    /// <summary>The wall clock of the next boot may be 15 hours ahead.</summary>
    [Theory]
    [InlineData(0, 12_000_000)]
    [InlineData(1, 11_999_999)]
    [InlineData(11_999_999, 1)]
    [InlineData(12_000_000, 0)]
    public void Lease_OfAnotherBoot_HasItsTtlOrWhatTheWallClockLeavesOfIt(long beyondTolerance, long microsecondsLeft)
    {
        var stored = new MonotonicInterval(Start, Ttl).Dated(Start, Wall);

        var carried = stored.CarriedOver(Start / 2, Wall + (15 * TimeSpan.MicrosecondsPerHour) + beyondTolerance);

        Assert.Equal(TimeSpan.FromMicroseconds(microsecondsLeft), carried.Left(Start / 2));
    }

    [Theory]
    [InlineData(11_999_999, 1)]
    [InlineData(12_000_000, 0)]
    public void Lease_InASecondFurtherBoot_GetsNoToleranceAgain(long microsecondsLater, long microsecondsLeft)
    {
        var once = new MonotonicInterval(Start, Ttl).Dated(Start, Wall).CarriedOver(Start, Wall).Dated(Start, Wall);

        var twice = once.CarriedOver(Start, Wall + microsecondsLater);

        Assert.Equal(TimeSpan.FromMicroseconds(microsecondsLeft), twice.Left(Start));
    }
}
