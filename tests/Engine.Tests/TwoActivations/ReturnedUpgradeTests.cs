using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The grain has undone an upgrade whose write timed out. A replica that has only the upgrade is promoted, and
/// the grain finds that upgrade in place of its read lock.</summary>
public sealed class ReturnedUpgradeTests : GrainAndStandby
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Reader_AfterASecondDataLoss_StillExcludesWriters(bool isLossReportedFirst)
    {
        var (reader, replica) = FailAndUndoUpgrade();
        FailOver(Grain, replica, isLossReportedFirst);

        Key.GoBackTo(new());
        Key.Run(Grain, static rig => rig.Reclaim());

        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Renew(Grain, reader);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Reader_WhoseRenewalTheReplicaHasMissed_ExcludesWritersForAllOfItsValidity(bool isLossReportedFirst)
    {
        var (reader, replica) = FailAndUndoUpgrade();
        Pass(25);
        Renew(Grain, reader);

        FailOver(Grain, replica, isLossReportedFirst);
        Pass(29);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Assert.Equal(AnswerKind.Busy, Acquire(Grain, Request(3)).Kind);
        Renew(Grain, reader);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Reader_WhoseKeyMigratesDuringTheFailover_ExcludesWritersForAllOfItsValidity(bool isLossReportedFirst)
    {
        var (reader, replica) = FailAndUndoUpgrade();
        Pass(25);
        Renew(Grain, reader);
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);

        FailOver(next, replica, isLossReportedFirst);
        Pass(29);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Renew(next, reader);
    }

    private (LeaseId Reader, SimLeaseStore Replica) FailAndUndoUpgrade()
    {
        var reader = Hold(Grain, Request(1, LockMode.Upgradeable));
        Grain.Acquire(Upgrade(reader) with { Wait = TimeSpan.Zero });
        Key.Store.Apply(Grain.Effect, Key.Now);
        var replica = Key.Store.Copy();
        Key.Run(Grain, static rig => rig.Failed());
        Assert.Equal(LockMode.Exclusive, replica.Load(Key.Now).Lease!.Mode);
        Assert.Equal(LockMode.Shared, Key.Store.Load(Key.Now).Lease!.Mode);
        return (reader, replica);
    }

    private void FailOver(Rig at, SimLeaseStore replica, bool isLossReportedFirst)
    {
        Key.GoBackTo(replica);
        if (!isLossReportedFirst)
        {
            Key.Run(at, rig => rig.Load(replica.Load(Key.Now).Lease, replica.Fence));
        }

        Key.Run(at, static rig => rig.Reclaim());
    }
}
