using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A lock service that shares a semaphore with other services through the store.</summary>
public class PermitQuotaTests
{
    private const int Limit = 100;

    private readonly Rig _rig = new(manualStore: true, sharesReaders: true);
    private readonly Answer _holder;

    public PermitQuotaTests()
    {
        _rig.Take(1, Limit);
        _holder = _rig.Placed().Only(AnswerKind.Granted);
    }

    [Fact]
    public void Permit_WhenTheReservedTokensAreUsedUp_WaitsForTheStore()
    {
        _rig.Take(2, Limit);
        var reserved = _rig.Effect.MoreTokens;
        _rig.Placed(permits: Limit).Only(AnswerKind.Granted);
        for (var used = 1; used < reserved; used++)
        {
            _rig.Take(2 + used, Limit).Only(AnswerKind.Granted);
        }

        Assert.Empty(_rig.Take(2 + reserved, Limit));
        Assert.Equal(StoreVerb.Extend, _rig.Effect.Verb);
    }

    [Fact]
    public void Waiter_ThatTheStoreRefused_AsksAgainAfterAPause()
    {
        _rig.Take(2, Limit, wait: 60);
        _rig.Placed(permits: 1);
        Assert.Equal(StoreVerb.None, _rig.Effect.Verb);

        _rig.Advance(1);

        Assert.Equal((StoreVerb.Extend, 2), (_rig.Effect.Verb, _rig.Effect.Permits));
    }

    [Fact]
    public void Waiter_BehindOneThatWasRefusedForALowerLimit_AsksTheStoreAtOnce()
    {
        var rig = new Rig(manualStore: true, sharesReaders: true);
        rig.Acquire(Mixed(1, limit: 5));
        rig.Placed(permits: 1).Only(AnswerKind.Granted);
        rig.Acquire(Mixed(2, limit: 2));
        rig.Placed(permits: 1).Only(AnswerKind.Busy);

        Assert.Empty(rig.Acquire(Mixed(3, limit: 5, wait: 60)));

        Assert.Equal((StoreVerb.Extend, 5), (rig.Effect.Verb, rig.Effect.Limit));
        rig.Placed(permits: 2).Only(AnswerKind.Granted);
    }

    [Fact]
    public void Quota_ThatMatchesItsHolders_CausesNoFurtherStoreCall()
    {
        _rig.Take(2, Limit);
        _rig.Placed(permits: 2).Only(AnswerKind.Granted);

        _rig.Advance(2);

        Assert.Equal(StoreVerb.None, _rig.Effect.Verb);
    }

    [Fact]
    public void TryAcquire_WhenTheLastHolderLeavesDuringItsCall_GetsThePermitsThatWereReservedForIt()
    {
        var answers = TryWhileTheHolderLeaves(permits: 2, othersWait: false);

        Assert.True(answers.Only(AnswerKind.Granted).Lease.IsIn(_holder.Lease));
    }

    [Fact]
    public void TryAcquire_WhenTheLastHolderLeavesAndOthersWait_AsksForANewLeaseBehindThem()
    {
        TryWhileTheHolderLeaves(permits: 2, othersWait: true);

        Assert.Equal((StoreVerb.Replace, null), (_rig.Effect.Verb, _rig.Effect.WaitedFor));
    }

    [Fact]
    public void TryAcquire_WhoseNewLeaseIsRefused_PassesItsPlaceToNoOtherRequest()
    {
        TryWhileTheHolderLeaves(permits: 2, othersWait: true);

        var answers = _rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 10);

        Assert.Contains(answers, static it => it.Kind == AnswerKind.Busy);
        Assert.False(_rig.Machine.IsAwaited);

        _rig.Take(3, Limit);
        Assert.Equal((StoreVerb.Place, null), (_rig.Effect.Verb, _rig.Effect.WaitedFor));
    }

    private static LockRequest Mixed(int number, int limit, double wait = 0) => new()
    {
        Id = Some.Request(number),
        Mode = LockMode.Semaphore,
        Limit = limit,
        AllowMixedLimits = true,
        Ttl = TimeSpan.FromSeconds(30),
        Wait = TimeSpan.FromSeconds(wait),
        Hold = TimeSpan.FromSeconds(wait),
    };

    private Answer[] TryWhileTheHolderLeaves(int permits, bool othersWait)
    {
        _rig.Take(2, Limit);
        _rig.Release(_holder.Lease);
        return _rig.Placed(othersWait, permits);
    }
}
