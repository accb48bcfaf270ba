namespace LockActors.Engine.Tests;

/// <summary>A replica is promoted that has missed a hand-off, so it still has the previous lease. The fencing tokens of
/// the two leases are consecutive.</summary>
public sealed class PreviousLeaseOnReplicaTests : GrainAndStandby
{
    private readonly LeaseId _held;

    public PreviousLeaseOnReplicaTests()
    {
        var previous = Hold(Grain, Request(1));
        var replica = Key.Store.Copy();
        Release(Grain, previous, 1);
        _held = Hold(Grain, Request(2));
        Key.GoBackTo(replica);
    }

    [Fact]
    public void Grain_ThatLoadsTheKeyBeforeItsRestore_RestoresItsLease()
    {
        Grain.Cancel(9);

        Key.Run(Grain, static rig => rig.Reclaim());

        AssertRestoredAt(Grain);
    }

    [Fact]
    public void Grain_ThatHasJustMigrated_RestoresTheLeaseThatItHasBrought()
    {
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);

        Key.Run(next, static rig => rig.Cancel(9));

        AssertRestoredAt(next);
    }

    private void AssertRestoredAt(Rig grain)
    {
        Assert.Equal(_held, Key.Store.LeaseAt(Key.Now));
        Renew(grain, _held);
    }
}
