using LockActors.TestKit;

namespace LockActors.Engine.Tests;

public class ConfirmTests
{
    private static readonly TimeSpan Window = LockLimits.Default.ConfirmWindow;

    private readonly Rig _rig = new();

    /// <summary>Its holder may have confirmed at another activation, which has given the lease a new id since.
    /// </summary>
    [Theory]
    [InlineData(LockMode.Upgradeable, 0)]
    [InlineData(LockMode.Semaphore, 2)]
    public void Share_ThatWasNotConfirmed_IsGrantedAgainOnlyAfterTheStoreWasAsked(LockMode mode, int limit)
    {
        var rig = new Rig(manualStore: true, durable: true);
        rig.Load(null);
        rig.Acquire(1, mode: limit > 0 ? mode : LockMode.Shared, limit: limit);
        rig.Acquire(2, wait: 60, hold: 0, confirm: true, mode: mode, limit: limit);
        rig.Advance(0.2);
        rig.Placed();
        if (mode == LockMode.Semaphore)
        {
            // The write of the second permit's token.
            rig.Placed();
        }

        rig.Acquire(3, wait: 60, mode: mode, limit: limit);

        Assert.Empty(rig.Advance(2.5));

        Assert.Equal(StoreVerb.Extend, rig.Effect.Verb);
        rig.Placed().To(3, AnswerKind.Granted);
    }

    /// <summary>Its holder may have renewed at another activation, which a store without journals shows only by
    /// refusing a write.</summary>
    [Theory]
    [InlineData(LockMode.Upgradeable, 0)]
    [InlineData(LockMode.Semaphore, 2)]
    public void Share_WhoseConfirmedHolderHasExpired_IsNotGrantedIfTheStoreRefusesTheLease(LockMode mode, int limit)
    {
        var rig = Rig.OnStore();
        rig.Acquire(1, ttl: 120, mode: limit > 0 ? mode : LockMode.Shared, limit: limit);
        var other = rig.Placed().Only(AnswerKind.Granted);
        var joined = rig.Acquire(2, ttl: 1, mode: mode, limit: limit);
        (mode == LockMode.Semaphore ? rig.Placed() : joined).Only(AnswerKind.Granted);
        rig.Acquire(3, wait: 60, ttl: 1, mode: mode, limit: limit);
        rig.AdvanceWhileStored(0.9);

        // After a recent write, a new holder usually needs none of its own.
        rig.Renew(other.Lease, ttl: 240);
        rig.Placed().Only(AnswerKind.Renewed);
        Assert.Empty(rig.Advance(0.2));

        Assert.Equal(StoreVerb.Extend, rig.Effect.Verb);
        var answers = rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 120);
        Assert.DoesNotContain(answers, static answer => answer.Kind == AnswerKind.Granted);
    }

    /// <summary>The activation before may have let it expire, and have granted its share to another client.</summary>
    [Theory]
    [InlineData(LockMode.Upgradeable, 0, false, AnswerKind.Lost)]
    [InlineData(LockMode.Semaphore, 2, false, AnswerKind.Lost)]
    [InlineData(LockMode.Shared, 0, false, AnswerKind.Renewed)]
    [InlineData(LockMode.Upgradeable, 0, true, AnswerKind.Unavailable)]
    [InlineData(LockMode.Semaphore, 2, true, AnswerKind.Unavailable)]
    [InlineData(LockMode.Shared, 0, true, AnswerKind.Renewed)]
    public void Confirm_OfAShareAfterACrash_CountsOnlyForAReader(
        LockMode mode, int limit, bool isOnSilo, AnswerKind expected)
    {
        var before = new Rig();
        var lease = before.Acquire(1, mode: mode, limit: limit).Only(AnswerKind.Granted).Lease;
        var after = new Rig(durable: true, sharesReaders: !isOnSilo);
        after.Load(before.Machine.Leave(before.Now).Lease);

        after.Confirm(lease).Only(expected);
    }

    [Fact]
    public void Waiter_WithLongerWindows_KeepsItsPlaceAndHasLongerToConfirm()
    {
        var rig = new Rig(new() { LivenessWindow = TimeSpan.FromSeconds(20), ConfirmWindow = TimeSpan.FromSeconds(7) });
        rig.Acquire(1);
        rig.Acquire(2, wait: 60, hold: 0, confirm: true);
        rig.Advance(19);
        Assert.Equal(1, rig.Snapshot().WaiterCount);
        rig.Acquire(2, wait: 60, confirm: true, waited: 19);

        Assert.Equal(TimeSpan.FromSeconds(7), rig.Release(1).To(2, AnswerKind.Granted).ValidFor);
    }

    [Fact]
    public void Grant_ToAWaiterThatMustConfirm_HoldsForTheWindowOnly()
    {
        var granted = GrantedToWaiter();

        Assert.False(granted.Confirmed);
        Assert.Equal(Window, granted.ValidFor);
        Assert.Equal(Drift.GrantorDeadline(_rig.Now, Window), _rig.Deadline);
        Assert.Empty(_rig.Advance(Window.TotalSeconds));
        _rig.Acquire(3, wait: 5);
        _rig.Advance(0.1).To(3, AnswerKind.Granted);
        Assert.Equal(EndReason.Expired, _rig.Confirm(2).Only(AnswerKind.Lost).Reason);
    }

    [Fact]
    public void Grant_AtOnce_NeedsNoConfirmation() =>
        Assert.True(_rig.Acquire(1, confirm: true).Only(AnswerKind.Granted).Confirmed);

    /// <summary>A silo that leaves may have held up the call until its client was served and gone.</summary>
    [Fact]
    public void Grant_ToARequestThatAskedElsewhereBefore_HoldsForTheWindowOnly()
    {
        var granted = _rig.Acquire(1, wait: 20, waited: 1, confirm: true).Only(AnswerKind.Granted);

        Assert.Equal((false, Window), (granted.Confirmed, granted.ValidFor));
    }

    [Fact]
    public void Grant_WhenTtlIsShorterThanTheWindow_HoldsForTheTtl()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 10, ttl: 1, confirm: true);

        Assert.Equal(TimeSpan.FromSeconds(1), _rig.Release(1).To(2, AnswerKind.Granted).ValidFor);
        Assert.Equal(Drift.GrantorDeadline(_rig.Now, TimeSpan.FromSeconds(1)), _rig.Deadline);
    }

    [Fact]
    public void Confirm_GivesTheFullTimeFromTheGrant()
    {
        var granted = GrantedToWaiter();
        _rig.Advance(1);

        var confirmed = _rig.Confirm(2).Only(AnswerKind.Renewed);

        Assert.Equal((granted.CountedFrom, TimeSpan.FromSeconds(30)), (confirmed.CountedFrom, confirmed.ValidFor));
        Assert.Equal(Drift.GrantorDeadline(granted.CountedFrom, TimeSpan.FromSeconds(30)), _rig.Deadline);
        _rig.Confirm(2).Only(AnswerKind.Renewed);
    }

    [Fact]
    public void Confirm_ByAskingAgain_IsAsGood()
    {
        GrantedToWaiter();
        var granted = _rig.Acquire(2, wait: 10, confirm: true).Only(AnswerKind.Granted);

        Assert.True(granted.Confirmed);
        Assert.Equal(TimeSpan.FromSeconds(30), granted.ValidFor);
        Assert.Empty(_rig.Advance(10));
    }

    [Fact]
    public void Confirm_ByRenewing_IsAsGood()
    {
        GrantedToWaiter();
        _rig.Renew(2).Only(AnswerKind.Renewed);
        _rig.Advance(10);
        Assert.Equal(LockState.Held, _rig.Snapshot().State);
    }

    [Fact]
    public void Confirm_OfAnUnknownLease_IsLost() => _rig.Confirm(7).Only(AnswerKind.Lost);

    [Fact]
    public void Expire_OfAnUnconfirmedGrant_HandsOverOnlyIfItWasNotExtended()
    {
        var rig = new Rig(manualStore: true);
        rig.Acquire(1);
        rig.Placed();
        rig.Acquire(2, wait: 10, confirm: true);
        rig.Acquire(3, wait: 10, confirm: true);
        rig.Release(1);
        rig.Placed().To(2, AnswerKind.Granted);
        var full = Drift.GrantorDeadline(rig.Now, TimeSpan.FromSeconds(30));

        rig.Advance(2.1);

        Assert.Equal(
            (StoreVerb.Replace, Some.Lease(2), Some.Lease(3)), (rig.Effect.Verb, rig.Effect.Old, rig.Effect.Lease));
        Assert.InRange(rig.Effect.OldLeftAtMost, full - rig.Now, full - rig.Now + TimeSpan.FromSeconds(0.2));
        rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 30);
        Assert.Equal(LockState.HeldOutside, rig.Snapshot().State);
    }

    [Fact]
    public void Expire_OfAnUnconfirmedGrantWithoutASuccessor_RemovesItOnlyIfItWasNotExtended()
    {
        var rig = new Rig(manualStore: true);
        rig.Acquire(1);
        rig.Placed();
        rig.Acquire(2, wait: 10, confirm: true);
        rig.Release(1);
        rig.Placed().To(2, AnswerKind.Granted);

        rig.Advance(2.1);

        Assert.Equal((StoreVerb.Remove, Some.Lease(2)), (rig.Effect.Verb, rig.Effect.Lease));
        Assert.InRange(rig.Effect.OldLeftAtMost, TimeSpan.FromSeconds(28), TimeSpan.FromSeconds(29));
    }

    private Answer GrantedToWaiter()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 10, confirm: true);
        return _rig.Release(1).To(2, AnswerKind.Granted);
    }
}
