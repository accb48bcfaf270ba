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
            _clock.Advance(LeaseHorizon.Rounding);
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

    private SiloAddress[] Write(TimeSpan ttl)
    {
        if (_horizon.OnWriting(ttl))
        {
            _announcer.OnLongerLease();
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
