namespace LockActors.Engine.Tests;

/// <summary>The grain recovers an upgrade whose write has timed out at the standby, which then undoes it.</summary>
public sealed class UndoneUpgradeTests
{
    private readonly Activations _key = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Extension_OfAnUpgrade_RulesOutThatItWasUndoneOnlyWhereItWasGranted(bool isAtGranter)
    {
        var granter = _key.Start();
        var reader = _key.Run(granter, static rig => rig.Acquire(1, mode: LockMode.Upgradeable))
            .Only(AnswerKind.Granted);
        _key.Run(granter, rig => rig.Upgrade(reader, 2)).Only(AnswerKind.Granted);
        var other = _key.Start();
        other.Load(_key.Store.Load(_key.Now).Lease, _key.Store.Fence);
        var renewing = isAtGranter ? granter : other;

        renewing.Renew(reader.Lease);

        Assert.Equal((StoreVerb.Extend, isAtGranter), (renewing.Effect.Verb, renewing.Effect.IsGrantedExclusive));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Upgrade_AfterALoadHasFoundTheReadLock_IsNotRejected(bool hasJournals)
    {
        var (grain, reader) = RecoverUpgradeThatIsThenUndone(hasJournals);
        grain.Upgrade(reader, 3, wait: 10);
        grain.Failed();

        var answers = _key.Run(grain, rig => rig.Load(_key.Store.Load(_key.Now).Lease, _key.Store.Fence));

        Assert.DoesNotContain(answers, static answer => answer.Kind == AnswerKind.Rejected);
        Assert.Equal(AnswerKind.Renewed, _key.Ask(grain, rig => rig.Renew(reader.Lease)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Reader_AfterARefusedExtensionOfItsUpgrade_KeepsTheLock(bool hasJournals)
    {
        var (grain, reader) = RecoverUpgradeThatIsThenUndone(hasJournals);

        Assert.Equal(AnswerKind.Renewed, _key.Ask(grain, rig => rig.Renew(reader.Lease)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Upgrade_ThatWaitsForARefusedVerification_IsNotRejected(bool hasJournals)
    {
        var (grain, reader) = RecoverUpgradeThatIsThenUndone(hasJournals);
        grain.Acquire(4);

        var answers = _key.Run(grain, rig => rig.Upgrade(reader, 3, wait: 10));

        Assert.DoesNotContain(answers, static answer => answer.Kind is AnswerKind.Rejected);
        Assert.Equal(AnswerKind.Renewed, _key.Ask(grain, rig => rig.Renew(reader.Lease)));
    }

    [Fact]
    public void Release_WhoseRemovalMeetsTheReadLock_FreesTheLock()
    {
        var (grain, reader) = RecoverUpgradeThatIsThenUndone(hasJournals: true);

        Assert.Equal(AnswerKind.Released, _key.Ask(grain, rig => rig.Release(reader.Lease)));

        Assert.True(_key.Store.LeaseAt(_key.Now).IsNone);
    }

    [Fact]
    public void Release_WhoseRemovalMeetsTheReadLockAndWhoseLoadFails_IsRetried()
    {
        var (grain, reader) = RecoverUpgradeThatIsThenUndone(hasJournals: true);
        grain.Release(reader.Lease);
        grain.AnswerFrom(_key.Store);
        Assert.Equal(StoreVerb.Load, grain.Effect.Verb);

        var released = Assert.Single(grain.Failed(), static answer => answer.Kind == AnswerKind.Released);
        _key.Now += TimeSpan.FromSeconds(2);
        _key.Run(grain, static rig => rig.Expire());

        Assert.Equal((true, true), (released.AwaitsStore, _key.Store.LeaseAt(_key.Now).IsNone));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public void Release_WhoseReplacementMeetsTheReadLock_FreesTheLock(int wait)
    {
        var (grain, reader) = RecoverUpgradeThatIsThenUndone(hasJournals: true);
        grain.Acquire(4, wait: wait);
        grain.Release(reader.Lease);

        _key.Run(grain, rig => rig.AnswerFrom(_key.Store));

        Assert.False(_key.Store.LeaseAt(_key.Now).IsOfGroup);
    }

    private (Rig Grain, Answer Reader) RecoverUpgradeThatIsThenUndone(bool hasJournals)
    {
        var standby = _key.Start(hasJournals);
        var reader = _key.Run(standby, static rig => rig.Acquire(1, mode: LockMode.Upgradeable))
            .Only(AnswerKind.Granted);
        standby.Upgrade(reader, 2);
        _key.Store.Apply(standby.Effect, _key.Now);
        var grain = _key.Start(hasJournals);
        grain.Load(_key.Store.Load(_key.Now).Lease, _key.Store.Fence);
        _key.Run(standby, static rig => rig.Failed());
        Assert.True(_key.Store.LeaseAt(_key.Now).IsOfGroup);
        return (grain, reader);
    }
}
