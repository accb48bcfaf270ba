namespace LockActors.Engine.Tests;

/// <summary>An activation without migration state may have read a lease from a replica that lacks a holder. Its
/// removal must wait for the grace period, in which the former owner restores that holder.</summary>
public sealed class TakenOverRemovalTests : GrainAndStandby
{
    [Theory]
    [InlineData(LockMode.Exclusive, true, true)]
    [InlineData(LockMode.Shared, false, true)]
    [InlineData(LockMode.Semaphore, false, true)]
    [InlineData(LockMode.Exclusive, false, false)]
    public void Removal_OfALoadedLease_PresumesNoDataLossIfItMayHaveOtherHolds(
        LockMode mode, bool hasScope, bool expected)
    {
        var lease = Hold(Grain, hasScope ? InScope(1) : Request(1, mode));

        Assert.Equal(expected, RemovalAt(Key.Start(), lease).MustExist);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    public void Removal_OfALeaseThatWasGrantedHere_DoesNotWaitForTheGracePeriod(LockMode mode)
    {
        var lease = Hold(Grain, InScope(1) with { Mode = mode });

        Assert.False(RemovalAt(Grain, lease).MustExist);
    }

    /// <summary>The silo that stops would wait for the removal, and then count as crashed.</summary>
    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    public void Removal_OfALeaseWhoseStateHasMigrated_DoesNotWaitForTheGracePeriod(LockMode mode)
    {
        var lease = Hold(Grain, InScope(1) with { Mode = mode });
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);

        Assert.False(RemovalAt(next, lease).MustExist);
    }

    [Theory]
    [InlineData(LockMode.Exclusive, true)]
    [InlineData(LockMode.Exclusive, false)]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Shared, false)]
    public void Removal_OfALeaseThatMigratedFromAGrainWithoutState_WaitsForTheGracePeriod(LockMode mode, bool isClaimed)
    {
        var lease = Hold(Grain, InScope(1) with { Mode = mode });
        var withoutState = Key.Start();
        withoutState.Load(Key.Store.Load(Key.Now).Lease, Key.Store.Fence);
        if (isClaimed)
        {
            Renew(withoutState, lease);
        }

        var next = Key.Start();
        next.Machine.TakeOver(withoutState.Leave(), next.Moment);
        Renew(next, lease);

        Assert.True(RemovalAt(next, lease).MustExist);
    }

    private StoreEffect RemovalAt(Rig activation, LeaseId lease)
    {
        activation.Release(lease, Request(1).Id);
        while (activation.Effect.Verb is not (StoreVerb.Remove or StoreVerb.None))
        {
            activation.AnswerFrom(Key.Store);
        }

        Assert.Equal(StoreVerb.Remove, activation.Effect.Verb);
        return activation.Effect;
    }
}
