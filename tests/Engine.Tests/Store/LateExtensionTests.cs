using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>An extension of a shared lease has failed in a process without a server, and may still arrive.</summary>
public sealed class LateExtensionTests
{
    private readonly Rig _rig = new(manualStore: true, durable: true, sharesReaders: true);
    private readonly LeaseId _holder;
    private readonly LeaseId _stored;

    public LateExtensionTests()
    {
        _rig.Load(null);
        _rig.Take(1, limit: 3);
        _stored = _rig.Effect.Lease;
        _holder = _rig.Placed(permits: 1).Only(AnswerKind.Granted).Lease;
        _rig.Renew(_holder, ttl: 60);
        _rig.Failed().Only(AnswerKind.Unavailable);
    }

    [Fact]
    public void FurtherPermit_IsTakenUnderANewId()
    {
        _rig.Advance(0.1);

        _rig.Take(2, limit: 3, wait: 10);

        Assert.Equal((_stored, 2), (_rig.Effect.Old, _rig.Effect.Permits));
        Assert.NotEqual(_stored, _rig.Effect.Lease);
    }

    [Fact]
    public void FurtherPermit_AfterTheChangeOfIdHasFailedToo_IsTakenUnderAThirdId()
    {
        _rig.Renew(_holder, ttl: 60);
        var second = _rig.Effect.Lease;
        _rig.Failed();
        _rig.Advance(0.2);

        _rig.Take(2, limit: 3, wait: 10);
        var completion = _rig.Effect;
        Assert.Empty(_rig.Placed(permits: 1));

        Assert.Equal((_stored, second, 1), (completion.Old, completion.Lease, completion.Permits));
        Assert.Equal((second, 2), (_rig.Effect.Old, _rig.Effect.Permits));
        Assert.DoesNotContain(_rig.Effect.Lease, new[] { _stored, second });
        _rig.PlacedInFull().Only(AnswerKind.Granted);
    }

    [Fact]
    public void Permit_ThatAFailedTryWithAnotherLimitMayHaveReserved_IsReturnedBeforeTheNextRenewal()
    {
        var rig = Rig.OnStore(sharesReaders: true);
        rig.Acquire(Some.LockRequest(1) with { Mode = LockMode.Semaphore, Limit = 2, AllowMixedLimits = true });
        rig.Placed(permits: 1);
        rig.Take(2, limit: 3);
        rig.Failed().Only(AnswerKind.Unavailable);

        rig.Advance(0.2);

        Assert.Equal((StoreVerb.Extend, 1), (rig.Effect.Verb, rig.Effect.Permits));
    }

    [Fact]
    public void Lease_ThatIsStillHeld_IsNotRemoved()
    {
        foreach (var seconds in new[] { 1, 2, 4 })
        {
            _rig.Advance(seconds);

            Assert.Equal(StoreVerb.None, _rig.Effect.Verb);
        }
    }

    [Fact]
    public void Lease_ThatWasReleased_IsRemovedAgain()
    {
        _rig.Release(_holder);
        _rig.Advance(0.1);
        _rig.Placed();

        _rig.Advance(1);

        Assert.Equal((StoreVerb.Remove, _stored), (_rig.Effect.Verb, _rig.Effect.Lease));
    }
}
