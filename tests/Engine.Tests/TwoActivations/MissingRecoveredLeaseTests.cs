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

    [Fact]
    public void Renewal_DuringTheVerificationThatMissesTheLease_LoadsTheKey()
    {
        var lease = RecoverAtStandby();
        Standby.Acquire(Request(2) with { Wait = TimeSpan.FromSeconds(10) });
        Assert.Empty(Standby.Renew(lease));

        var answers = Key.Run(Standby, rig => rig.Refused(StoreRefusalKind.Absent, fence: Key.Store.Fence));

        Assert.Contains(answers, static answer => answer.Kind == AnswerKind.Renewed);
    }

    /// <summary>The actor then probes for a data loss before the machine gets the load.</summary>
    [Fact]
    public void Load_ForAHandBackThatMissesTheLease_MayPrecedeARestore()
    {
        var lease = RecoverAtStandby();

        Standby.Confirm(lease, hold: default);

        Assert.Equal(StoreVerb.Load, Standby.Effect.Verb);
        Assert.True(Standby.Machine.PrecedesRecoveredLease([], new(Key.Store.Fence)));
        Assert.False(Standby.Machine.PrecedesRecoveredLease([Key.Store.Load(Key.Now).Lease!], new(Key.Store.Fence)));
    }

    private LeaseId RecoverAtStandby()
    {
        var lease = Hold(Grain, Request(1));
        Standby.Load(Key.Store.Load(Key.Now).Lease, Key.Store.Fence);
        return lease;
    }
}
