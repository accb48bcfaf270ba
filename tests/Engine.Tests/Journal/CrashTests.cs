using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A new machine knows a lease only from the store.</summary>
public class CrashTests
{
    private readonly Rig _rig = new(manualStore: true, durable: true);

    [Fact]
    public void Holder_OfATokenBlock_KeepsItsWholeBlock()
    {
        _rig.Load(Rig.Foreign with { TokenBlock = 5 }, fence: 74);

        _rig.Renew(Rig.Foreign.Lease);

        Assert.Equal(5, _rig.Placed().Only(AnswerKind.Renewed).TokenBlock);
    }

    [Fact]
    public void Waiter_WhenTheEndOfTheLeaseIsAnnounced_HasItVerifiedAtOnce()
    {
        _rig.Load(Rig.Foreign, fence: 70);
        _rig.Acquire(1, wait: 60);
        _rig.Placed();

        _rig.OutsideEnded();

        Assert.Equal((StoreVerb.Extend, TimeSpan.Zero), (_rig.Effect.Verb, _rig.Effect.Ttl));
    }

    [Fact]
    public void TryAcquire_WhileTheLeaseCannotBeVerified_IsUnavailableUntilTheStoreIsAskedAgain()
    {
        _rig.Load(Rig.Foreign, fence: 70);
        _rig.Acquire(1);
        _rig.Failed().Only(AnswerKind.Unavailable);
        _rig.Acquire(2).Only(AnswerKind.Unavailable);
        _rig.Advance(1);

        Assert.Empty(_rig.Acquire(3));

        _rig.Placed().To(3, AnswerKind.Busy);
    }

    [Fact]
    public void Renewal_OfALeaseOutsideTheStoredGroup_IsLost()
    {
        var stored = LoadReader().Stored;

        _rig.Renew(Some.Lease(9));

        _rig.Load(stored).Only(AnswerKind.Lost);
    }

    [Fact]
    public void Writer_BehindUnknownReaders_GetsTheLockWhenTheirLeaseEnds()
    {
        var before = new Rig();
        before.Read(1);
        var rig = new Rig(durable: true);
        rig.Load(before.Leave().Lease);
        rig.Read(2, wait: 1, ttl: 5).To(2, AnswerKind.Granted);
        rig.Acquire(3, wait: 60);

        Assert.DoesNotContain(rig.Advance(29), static answer => answer.Kind == AnswerKind.Granted);

        rig.Advance(2).To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Upgrade_OfAnUnknownReader_ClaimsTheLeaseFirst()
    {
        var (reader, stored) = LoadReader();

        _rig.Upgrade(reader, 2, wait: 60);

        Assert.Equal((StoreVerb.Extend, stored.Lease), (_rig.Effect.Verb, _rig.Effect.Old));
    }

    private (Answer Reader, RestoredLease Stored) LoadReader()
    {
        var before = new Rig();
        var reader = before.Acquire(1, mode: LockMode.Upgradeable).Only(AnswerKind.Granted);
        var stored = before.Leave().Lease!;
        _rig.Load(stored);
        return (reader, stored);
    }
}
