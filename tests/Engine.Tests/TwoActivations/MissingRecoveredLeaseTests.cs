namespace LockActors.Engine.Tests;

/// <summary>A replica has missed a renewal, so the lease expires there and leaves its fencing counter behind, as after
/// a release. The standby has only recovered that lease, and the grain is paused.</summary>
public sealed class MissingRecoveredLeaseTests : GrainAndStandby
{
    [Theory]
    [InlineData(LockMode.Exclusive, true)]
    [InlineData(LockMode.Exclusive, false)]
    [InlineData(LockMode.Shared, false)]
    public void Renewal_AfterTheLeaseWasMissedAndRestored_Succeeds(LockMode mode, bool isVerified)
    {
        var lease = Hold(Grain, Request(1, mode));
        var replica = Key.Store.Copy();
        Pass(20);
        Renew(Grain, lease);
        Standby.Load(Key.Store.Load(Key.Now).Lease, Key.Store.Fence);
        var restored = Key.Store;
        Key.GoBackTo(replica);
        Pass(11);
        if (isVerified)
        {
            Standby.Acquire(Request(2));
            Standby.AnswerFrom(replica);
        }
        else
        {
            Standby.Load(null, replica.Fence);
        }

        Key.GoBackTo(restored);
        var answers = Key.Run(Standby, rig => rig.Renew(lease));

        Assert.Contains(answers, static answer => answer.Kind == AnswerKind.Renewed);
    }
}
