using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Two activations serve a shared lease in a store that records no holders, such as an application's own.
/// </summary>
public sealed class ClaimWithoutJournalTests
{
    private readonly Activations _key = new();
    private readonly Rig _grain;
    private readonly Rig _standby;

    public ClaimWithoutJournalTests()
    {
        _grain = _key.Start(recordsHolders: false);
        _grain.Load(null);
        _standby = _key.Start(recordsHolders: false);
    }

    public static TheoryData<LockMode> Modes => [LockMode.Shared, LockMode.Upgradeable, LockMode.Semaphore];

    [Theory]
    [MemberData(nameof(Modes))]
    public void Renewal_AfterTheOtherActivationHasClaimedTheLease_Succeeds(LockMode mode)
    {
        var lease = Hold(mode);

        foreach (var at in new[] { _standby, _grain, _standby, _grain })
        {
            _key.Now += TimeSpan.FromSeconds(10);
            Assert.Equal(AnswerKind.Renewed, _key.Ask(at, rig => rig.Renew(lease)));
        }
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public void Renewal_OfAHolderThatHasExpiredHereAndWasRenewedElsewhere_Succeeds(LockMode mode)
    {
        var lease = Hold(mode);
        _key.Now += TimeSpan.FromSeconds(20);
        _key.Ask(_standby, rig => rig.Renew(lease));
        _key.Now += TimeSpan.FromSeconds(20);
        _key.Run(_grain, static rig => rig.Expire());

        Assert.Equal(AnswerKind.Renewed, _key.Ask(_grain, rig => rig.Renew(lease)));
    }

    [Fact]
    public void Permit_AfterAClaimInTurn_IsNotGrantedBesideUnknownHolders()
    {
        var first = _key.Take(_grain, 1).Lease;
        _key.Take(_grain, 2);
        _key.Ask(_standby, rig => rig.Renew(first));

        Assert.Equal(AnswerKind.Renewed, _key.Ask(_grain, rig => rig.Renew(first)));
        Assert.Equal(AnswerKind.Busy, _key.Ask(_grain, static rig => rig.Take(3, limit: 2)));
    }

    /// <summary>Its caller had that id from a provisional grant, which was then undone.</summary>
    [Fact]
    public void Reader_ThatConfirmsItsIdWhileItIsQueued_BecomesThatHolder()
    {
        var own = Some.Lease(3).In(Hold(LockMode.Shared), permits: 1);
        _key.Run(_standby, static rig => rig.Acquire(2, wait: 60));
        _key.Run(_standby, static rig => rig.Read(3, wait: 60));
        Assert.Equal(AnswerKind.Renewed, _key.Ask(_standby, rig => rig.Confirm(own)));

        Assert.Equal(own, _key.Run(_standby, static rig => rig.Cancel(2)).To(3, AnswerKind.Granted).Lease);
    }

    /// <summary>The next activation could not tell that this lease has no holder.</summary>
    [Theory]
    [MemberData(nameof(Modes))]
    public void Waiter_ThatMovesOnAfterItsWriteHasFailed_LeavesNoLease(LockMode mode)
    {
        _grain.Acquire(1, wait: 60, mode: mode, limit: mode == LockMode.Semaphore ? 2 : 0);
        _key.Store.Apply(_grain.Effect, _key.Now);
        _grain.Failed();

        _key.Run(_grain, static rig =>
        {
            Assert.Single(rig.Leave().Waiting);
            return [];
        });

        Assert.Equal(AnswerKind.Granted, _key.Ask(_standby, static rig => rig.Acquire(2)));
    }

    private LeaseId Hold(LockMode mode) => _key
        .Run(_grain, rig => rig.Acquire(1, mode: mode, limit: mode == LockMode.Semaphore ? 2 : 0))
        .Only(AnswerKind.Granted).Lease;
}
