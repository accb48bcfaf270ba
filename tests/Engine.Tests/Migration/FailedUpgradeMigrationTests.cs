namespace LockActors.Engine.Tests;

/// <summary>A key migrates while the outcome of an upgrade is unknown. It is exported under the id of the upgrade,
/// which is also the lease id of the reader.</summary>
public sealed class FailedUpgradeMigrationTests
{
    private readonly Activations _key = new();

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Reader_WhoseUpgradeHasFailed_KeepsItsLock(bool recordsHolders, bool isStored)
    {
        var (next, lease) = MigrateAfterFailedUpgrade(recordsHolders, isStored);

        Assert.Equal(AnswerKind.Renewed, _key.Ask(next, rig => rig.Renew(lease)));
        Assert.Equal(AnswerKind.Busy, _key.Ask(next, static rig => rig.Acquire(3)));
        Assert.Equal(AnswerKind.Released, _key.Ask(next, rig => rig.Release(lease)));
    }

    private (Rig Next, LeaseId Lease) MigrateAfterFailedUpgrade(bool recordsHolders, bool isStored)
    {
        var first = _key.Start(recordsHolders);
        first.Load(null);
        var reader = _key.Run(first, static rig => rig.Acquire(1, mode: LockMode.Upgradeable)).Only(AnswerKind.Granted);
        first.Upgrade(reader, 2);
        if (isStored)
        {
            _key.Store.Apply(first.Effect, _key.Now);
        }

        first.Failed().Only(AnswerKind.Unavailable);
        first.Failed();
        var next = _key.Start(recordsHolders);
        next.Machine.TakeOver(first.Leave(), next.Moment);
        return (next, reader.Lease);
    }
}
