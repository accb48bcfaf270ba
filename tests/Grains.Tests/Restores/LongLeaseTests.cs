using LockActors.Contracts;
using LockActors.TestKit;
using static LockActors.Grains.Tests.FakeRestorePeers;

namespace LockActors.Grains.Tests;

/// <summary>A silo tells other silos of leases that last longer than the default TTL.</summary>
public sealed class LongLeaseTests
{
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(100);

    private readonly SimClock _clock = new();
    private readonly FakeRestorePeers _peers = new();
    private readonly LeaseHorizon _horizon;
    private readonly LeaseAnnouncer _announcer;

    public LongLeaseTests()
    {
        _horizon = new(LockLimits.Default.MaxTtl, _clock);
        _announcer = new(_horizon, _peers, _clock);
    }

    [Fact]
    public void Lease_WithTheDefaultTtl_IsNotReported() => Assert.Empty(Write(LockRequest.DefaultTtl));

    [Theory]
    [InlineData(31, 32.312)]
    [InlineData(100, 111.002)]
    public void Lease_WithALongerTtl_IsReportedWithItsEndRoundedUp(int ttl, double reported)
    {
        Assert.Equal([First, Second], Write(TimeSpan.FromSeconds(ttl)));

        Assert.All(_peers.Sent, sent => Assert.Equal(reported, sent.Report.LongLeasesFor.TotalSeconds, precision: 3));
    }

    [Fact]
    public void Lease_ThatIsRenewed_IsReportedAgainOnlyWhenItOutlastsTheLastReport()
    {
        Write(Ttl);
        for (var round = 0; round < 2; round++)
        {
            _clock.Advance(LongLeaseBound.Rounding);
            Assert.Empty(Write(Ttl));
            _clock.Advance(0.001);
            Assert.Equal([First, Second], Write(Ttl));
        }
    }

    [Fact]
    public void Report_ThatASiloHasMissed_IsSentAgainUntilTheLeaseHasExpired()
    {
        _peers.Silent.Add(Second);
        Write(Ttl);
        _peers.Set(AddressOf(4), SiloStatus.Active);

        Assert.Equal([Second, AddressOf(4)], Announce());
        _clock.Advance(111.001);
        Assert.Equal([Second], Announce());
        _clock.Advance(0.002);
        Assert.Empty(Announce());
    }

    [Fact]
    public void Bound_FallsOnlyAfterAnIntervalWithoutAWrite()
    {
        for (var round = 0; round < 2; round++)
        {
            Write(Ttl);
            Assert.False(_horizon.LongLeases.TryLower(NoLease));
            _clock.Advance(4.999);
            Assert.False(_horizon.LongLeases.TryLower(NoLease));
            _clock.Advance(0.002);
            Assert.True(_horizon.LongLeases.TryLower(NoLease));
            _clock.Advance(LongLeaseBound.ScanInterval);
        }
    }

    [Fact]
    public void Bound_WhenALeaseIsWrittenDuringTheScan_CoversThatLease()
    {
        WriteAndAwaitScan(5 * Ttl);

        Assert.True(_horizon.LongLeases.TryLower(() =>
        {
            Assert.Empty(Write(Ttl));
            return NoLease();
        }));

        Assert.Equal(Drift.GrantorDeadline(_clock.Now, Ttl), _horizon.LongLeases.Current.Until);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Report_ThatArrivesLate_ReplacesNoNewerOne(bool isNewerLonger)
    {
        WriteAndAwaitScan(Ttl);
        List<LeaseReport> reports = [_horizon.CreateReport(First)];
        _horizon.LongLeases.TryLower(NoLease);
        reports.Add(_horizon.CreateReport(First));
        if (isNewerLonger)
        {
            Write(Ttl);
            reports.Add(_horizon.CreateReport(First));
        }

        var other = new LeaseHorizon(LockLimits.Default.MaxTtl, _clock);
        reports.ForEach(other.Add);
        other.Add(reports[^2]);

        Assert.Equal(_horizon.ValidUntil(_clock.Now), other.ValidUntil(_clock.Now, First));
    }

    private static TimeSpan NoLease() => TimeSpan.Zero;

    private void WriteAndAwaitScan(TimeSpan ttl)
    {
        Write(ttl);
        _horizon.LongLeases.TryLower(NoLease);
        _clock.Advance(LongLeaseBound.ScanInterval);
    }

    private SiloAddress[] Write(TimeSpan ttl)
    {
        if (_horizon.LongLeases.OnWriting(ttl))
        {
            _announcer.OnBoundChanged();
        }

        return Announce();
    }

    private SiloAddress[] Announce()
    {
        _peers.Sent.Clear();
        _announcer.Announce();
        return [.. _peers.Sent.Select(static sent => sent.To)];
    }
}
