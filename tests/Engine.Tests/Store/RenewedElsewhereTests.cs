using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A holder may renew its lease through another instance, so the store may keep it beyond the deadline that is
/// known here.</summary>
public class RenewedElsewhereTests
{
    private static readonly TimeSpan MaxTtl = TimeSpan.FromMinutes(1);

    private readonly Rig _rig = new(LockLimits.Default with { MaxTtl = MaxTtl }, manualStore: true, durable: true);

    [Fact]
    public void Removal_OfALeaseGrantedHere_IsRetriedForATtlAfterTheRelease()
    {
        _rig.Acquire(1, ttl: 10);
        _rig.Load(null);
        _rig.Placed();
        _rig.Advance(9);

        Assert.InRange(TimeOfRetriesAfterRelease().TotalSeconds, 10, 13);
    }

    /// <summary>The store has only the remaining time of a lease, and not the TTL that its holder renews for.</summary>
    [Fact]
    public void Removal_OfARecoveredLease_IsRetriedForTheLongestTtl()
    {
        _rig.Load(new()
        {
            Lease = Some.Lease(1),
            Request = Some.Request(1),
            Token = new FencingToken(1L << 52),
            Left = TimeSpan.FromSeconds(1),
        });

        Assert.InRange(TimeOfRetriesAfterRelease().TotalSeconds, 60, 63);
    }

    private TimeSpan TimeOfRetriesAfterRelease()
    {
        var releasedAt = _rig.Now;
        _rig.Release(1);
        while (_rig.Effect.Verb == StoreVerb.Remove && _rig.Now < releasedAt + (2 * MaxTtl))
        {
            _rig.Failed();
            _rig.AdvanceTo(_rig.Deadline);
        }

        return _rig.Now - releasedAt;
    }
}
