namespace LockActors.Engine.Tests;

/// <summary>After a data loss, a standby restores a lease that has ended at the grain.</summary>
public sealed class OutdatedRestoreTests : GrainAndStandby
{
    [Fact]
    public void Lease_ThatFollowedTheOutdatedOne_IsRestored()
    {
        Release(Grain, Hold(Standby, Request(1)), 1);
        var lease = Hold(Grain, Request(2));
        LoseDataAndRestoreAtStandby();

        Key.Run(Grain, static rig => rig.Reclaim());

        Renew(Grain, lease);
        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Fact]
    public void Writer_WhoseReadLockIsRestored_StillExcludesReaders()
    {
        var lease = Hold(Standby, Request(1, LockMode.Upgradeable));
        Acquire(Grain, Upgrade(lease));
        LoseDataAndRestoreAtStandby();

        Key.Run(Grain, static rig => rig.Reclaim());

        Assert.Equal(AnswerKind.Busy, TryAsRival(LockMode.Shared));
    }

    [Fact]
    public void Reader_ThatJoinsTheOutdatedLease_GetsAHigherTokenThanTheLastWriter()
    {
        var lease = Hold(Standby, Request(1, LockMode.Upgradeable));
        var writer = Acquire(Grain, Upgrade(lease));
        Release(Grain, lease, 1);
        LoseDataAndRestoreAtStandby();

        Assert.True(Acquire(Grain, Request(3, LockMode.Shared)).Token > writer.Token);
    }

    private void LoseDataAndRestoreAtStandby()
    {
        Key.GoBackTo(new());
        Key.Run(Standby, static rig => rig.Reclaim());
    }
}
