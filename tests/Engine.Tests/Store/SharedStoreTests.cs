using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Tokens and leases in a store that other lock services and earlier activations use too.</summary>
public sealed class SharedStoreTests
{
    private const long High = 1L << 52;

    private static readonly RestoredLease Found = new()
    {
        Lease = Some.Lease(1),
        Request = Some.Request(1),
        Token = new FencingToken(High),
        TokenBlock = 4,
        Left = TimeSpan.FromSeconds(10),
    };

    private readonly Rig _rig = new(manualStore: true, durable: true, sharesReaders: true);

    [Fact]
    public void Reader_ThatJoinsReadersOfAnotherService_GetsTheirToken()
    {
        _rig.Load(null);
        _rig.Read(1);

        var reader = _rig.Placed(joined: High, fence: High).Only(AnswerKind.Granted);

        Assert.Equal(High, reader.Token.Value);
    }

    [Fact]
    public void Permits_GetTheTokensThatTheStoreReservedForThisService_EachOnce()
    {
        _rig.Load(null);
        _rig.Take(1, limit: 3);
        var first = _rig.Placed(joined: High, fence: High + 5, permits: 1).Only(AnswerKind.Granted);
        _rig.Take(2, limit: 3);
        var reserved = _rig.Effect.MoreTokens;
        var fence = High + 1000 + reserved;

        var second = _rig.Placed(permits: 3, fence: fence).Only(AnswerKind.Granted);
        var third = _rig.Take(3, limit: 3).Only(AnswerKind.Granted);

        Assert.Equal(
            [High + 5, fence - reserved + 1, fence - reserved + 2],
            [first.Token.Value, second.Token.Value, third.Token.Value]);
    }

    [Fact]
    public void Renewal_OfARecoveredLease_BeginsAnEpochAboveItsTokens()
    {
        _rig.Load(Found);

        _rig.Renew(1);

        Assert.Equal((High + 3, 1), (_rig.Effect.Fence.Value, _rig.Effect.MoreTokens));
        _rig.Placed().Only(AnswerKind.Renewed);
        var left = _rig.Leave();
        Assert.Equal((High + 4, 5), (left.Fence.Value, left.Lease!.TokenBlock));
    }

    /// <summary>Each verification renews this process's entry in the store's wait queue, which lasts 1.5 s.</summary>
    [Fact]
    public void Wait_BehindALeaseOfAnotherProcess_VerifiesItAtLeastTwiceASecond()
    {
        _rig.Load(Found);
        _rig.Acquire(2, wait: 60);

        for (var i = 0; i < 8; i++)
        {
            Assert.Equal((StoreVerb.Extend, TimeSpan.Zero), (_rig.Effect.Verb, _rig.Effect.Ttl));
            _rig.Placed();
            _rig.Advance(0.5);
        }
    }

    /// <summary>The store orders its wait queue by that time.</summary>
    [Fact]
    public void Wait_BehindALeaseOfAnotherProcess_SendsTheStoreHowLongItHasLasted()
    {
        _rig.Load(Found);

        _rig.Acquire(2, wait: 60, waited: 3);

        Assert.Equal(TimeSpan.FromSeconds(3), _rig.Effect.WaitedFor);
    }

    /// <summary>Only a release through another instance raises the fencing counter. Otherwise the store has lost the
    /// lease, and its holder still relies on it.</summary>
    [Theory]
    [InlineData(1, StoreVerb.Place)]
    [InlineData(0, StoreVerb.None)]
    public void Wait_BehindALeaseThatLeftTheStore_EndsOnlyIfTheFencingCounterRose(int rise, StoreVerb next)
    {
        _rig.Load(null);
        _rig.Acquire(1);
        var fence = _rig.Placed().Only(AnswerKind.Granted).Token.Value + rise;
        _rig.Acquire(2, wait: 60);
        _rig.Advance(0.6);

        while (_rig.Effect.Verb == StoreVerb.Extend)
        {
            _rig.Refused(StoreRefusalKind.Absent, fence: fence);
        }

        Assert.Equal(next, _rig.Effect.Verb);
    }

    [Fact]
    public void Upgrade_WhoseTokenIsTooLow_IsTriedAgainAboveTheFencingCounter()
    {
        AskToUpgrade();

        _rig.Refused(StoreRefusalKind.FenceTooLow, fence: High);

        _rig.Advance(0);
        while (_rig.Effect.Verb == StoreVerb.Extend)
        {
            _rig.Placed();
        }

        Assert.True(_rig.Placed().Only(AnswerKind.Granted).Token.Value > High);
    }

    [Fact]
    public void Upgrade_ThatTheStoreDidNotAnswer_IsUndoneSoThatItCannotTakeEffectLate()
    {
        var upgrade = AskToUpgrade();

        _rig.Failed();
        _rig.Advance(1);

        Assert.Equal(
            (StoreVerb.Extend, upgrade.Old, upgrade.Lease, upgrade.Token),
            (_rig.Effect.Verb, _rig.Effect.Lease, _rig.Effect.Old, _rig.Effect.Fence));
    }

    [Fact]
    public void Upgrade_ReplacesTheSharedLease_OnlyIfNoOtherActivationHasExtendedIt()
    {
        var upgrade = AskToUpgrade();

        Assert.Equal(Drift.GrantorDeadline(TimeSpan.Zero, LockRequest.DefaultTtl), upgrade.OldLeftAtMost);
        Assert.Equal(Some.Request(1), upgrade.Request);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Lease_ThatTheStoreMayHaveLost_IsWrittenAgainUnlessItWasOnlyFoundThere(bool isRecovered)
    {
        _rig.Load(isRecovered ? Found : null);
        if (!isRecovered)
        {
            _rig.Acquire(1);
            _rig.Placed();
        }

        var effect = _rig.Machine.Reclaim(_rig.Moment).Effect;

        Assert.Equal(isRecovered ? StoreVerb.None : StoreVerb.Extend, effect.Verb);
    }

    [Fact]
    public void SharedLease_ThatTheEarlierActivationExtended_KeepsWritersOutForThatLong()
    {
        var group = Some.Lease(1).NewGroup(_rig.Machine.Service, hasPermits: false);
        _rig.Load(Found with { Lease = group, TokenBlock = 1 });
        _rig.Read(2, wait: 1);
        Assert.Equal(
            (group, Drift.GrantorDeadline(TimeSpan.Zero, Found.Left)), (_rig.Effect.Old, _rig.Effect.OldLeftAtMost));

        _rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 60);
        _rig.Release(_rig.Placed().Only(AnswerKind.Granted).Lease);
        _rig.Acquire(3, wait: 120);

        _rig.AdvanceWhileStored(59);
        Assert.Equal(StoreVerb.None, _rig.Effect.Verb);
    }

    [Fact]
    public void SharedLease_UnderWhichTheEarlierActivationIssuedAHigherToken_GivesItToNewReaders()
    {
        var group = Some.Lease(1).NewGroup(_rig.Machine.Service, hasPermits: false);
        _rig.Load(Found with { Lease = group, TokenBlock = 1 });
        _rig.Read(2, wait: 1);

        _rig.Refused(StoreRefusalKind.FenceTooLow, fence: High + 7);
        _rig.Load(Found with { Lease = group, TokenBlock = 1, Token = new(High + 7) }, fence: High + 7);

        Assert.Equal(High + 7, _rig.Placed().Only(AnswerKind.Granted).Token.Value);
    }

    /// <summary>A claim and an abandoned upgrade raise the fencing counter too.</summary>
    [Fact]
    public void SharedLease_WhoseFencingCounterAloneHasRisen_GivesNewReadersTheTokenOfTheOthers()
    {
        var group = Some.Lease(1).NewGroup(_rig.Machine.Service, hasPermits: false);
        _rig.Load(Found with { Lease = group, TokenBlock = 1 });
        _rig.Read(2, wait: 1);

        _rig.Refused(StoreRefusalKind.FenceTooLow, fence: High + 7);
        if (_rig.Effect.Verb == StoreVerb.Load)
        {
            _rig.Load(Found with { Lease = group, TokenBlock = 1 }, fence: High + 7);
        }

        Assert.True(_rig.Effect.Fence.Value > High + 7);
        Assert.Equal(High, _rig.Placed().Only(AnswerKind.Granted).Token.Value);
    }

    /// <returns>The change that upgrades the only reader.</returns>
    private StoreEffect AskToUpgrade()
    {
        _rig.Load(null);
        _rig.Acquire(1, mode: LockMode.Upgradeable);
        _rig.Upgrade(_rig.Placed().Only(AnswerKind.Granted), 2, wait: 10);
        Assert.Equal(StoreVerb.Replace, _rig.Effect.Verb);
        return _rig.Effect;
    }
}
