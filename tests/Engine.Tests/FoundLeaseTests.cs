using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A machine goes on with a lease that another one granted, and may still serve.</summary>
public class FoundLeaseTests
{
    private readonly Rig _first = new(manualStore: true);
    private readonly Rig _next = new(manualStore: true, durable: true);

    [Fact]
    public void Extension_OfAFoundLease_BeginsOneEpoch()
    {
        var holder = GrantAndFind(LockMode.Exclusive);

        _next.Renew(holder.Lease);
        Assert.Equal(1, _next.Effect.MoreTokens);
        _next.Placed();
        _next.Renew(holder.Lease);

        Assert.Equal((0, holder.Token.Value + 1), (_next.Effect.MoreTokens, _next.Effect.Fence.Value));
    }

    [Fact]
    public void Upgrade_OfAReaderThatIsNotKnownYet_WaitsForTheUnknownReaders()
    {
        var reader = GrantAndFind(LockMode.Upgradeable);

        Assert.Empty(_next.Raise(reader, 2, wait: 60));
        Assert.True(_next.Machine.IsQueued(Some.Request(2)));
    }

    [Fact]
    public void Reader_AfterTheLeaseWasPlacedAgainElsewhere_GetsTheHigherToken()
    {
        var higher = GrantAndFind(LockMode.Shared).Token.Value + 500;
        _next.Read(2);

        _next.Refused(StoreRefusalKind.FenceTooLow, fence: higher);

        Assert.Equal(higher, _next.Placed().Only(AnswerKind.Granted).Token.Value);
    }

    private Answer GrantAndFind(LockMode mode)
    {
        _first.Acquire(1, mode: mode);
        var placed = _first.Effect;
        _next.Load(
            new() { Lease = placed.Lease, Token = placed.Token, Request = placed.Request, Left = placed.Ttl },
            placed.Token.Value);
        return _first.Placed().Only(AnswerKind.Granted);
    }
}
