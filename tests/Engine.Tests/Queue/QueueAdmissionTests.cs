using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Which requests may queue, and which waiters are passed over.</summary>
public class QueueAdmissionTests
{
    private readonly Rig _rig = new();

    [Fact]
    public void ExtraRequests_OfOneClient_TakeNoPlaceFromOtherClients()
    {
        var rig = new Rig(new() { MaxWaiters = 1 });
        rig.Acquire(1);
        Assert.Empty(rig.Acquire(Some.LockRequest(2, wait: 60) with { IsExtra = true }));
        rig.Acquire(Some.LockRequest(3, wait: 60) with { IsExtra = true }).Only(AnswerKind.Rejected);

        Assert.Empty(rig.Acquire(4, wait: 60));

        rig.Cancel(2);
        rig.Acquire(5, wait: 60).Only(AnswerKind.Rejected);
        rig.Cancel(4);
        Assert.Empty(rig.Acquire(6, wait: 60));
    }

    [Fact]
    public void Permit_WithAnotherLimitThanAFullSemaphore_IsRejectedAtOnce()
    {
        _rig.Take(1, limit: 3, permits: 3);

        _rig.Take(2, limit: 2, wait: 60).Only(AnswerKind.Rejected);
    }

    [Fact]
    public void Permit_WithAnotherLimitThanAWaiter_IsRejectedAtOnce()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 60);
        _rig.Take(3, limit: 3, wait: 60);

        _rig.Take(4, limit: 2, wait: 60).Only(AnswerKind.Rejected);
    }

    [Fact]
    public void Reader_WhoseScopeReadsBesideOthers_PassesAWaitingWriter()
    {
        _rig.Read(1, scope: "a");
        _rig.Read(2, scope: "b");
        _rig.Acquire(3, wait: 60);

        _rig.Read(4, scope: "b").Only(AnswerKind.Granted);
    }

    [Fact]
    public void Waiters_ThatDiedTogether_CostOneConfirmWindow()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 60, hold: 0, confirm: true);
        _rig.Acquire(3, wait: 60, hold: 0, confirm: true);
        _rig.Acquire(4, wait: 60);
        _rig.Release(1);

        _rig.Advance(2.1).To(4, AnswerKind.Granted);
    }

    [Fact]
    public void Waiter_BetweenItsPollsWhenAConfirmedLeaseExpires_IsNotPassedOver()
    {
        _rig.Acquire(1, ttl: 1);
        _rig.Acquire(2, wait: 60, hold: 0, confirm: true);
        _rig.Acquire(3, wait: 60);

        _rig.Advance(1.5).To(2, AnswerKind.Granted);
    }

    [Fact]
    public void Reader_WhoseGrantWasNotDelivered_BlocksAWriterForTheConfirmWindowOnly()
    {
        var grant = _rig.Read(1).Only(AnswerKind.Granted);
        _rig.Acquire(2, wait: 60);

        _rig.Detach(grant.Call, 1);

        Assert.False(_rig.Snapshot().Holder!.Confirmed);
        _rig.Advance(2.1).To(2, AnswerKind.Granted);
    }

    [Fact]
    public void Reentry_ConfirmsTheGrantOfItsScope()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 60, confirm: true, scope: "a");
        _rig.Release(1);

        Assert.True(_rig.Acquire(3, scope: "a").Only(AnswerKind.Granted).Confirmed);
    }
}
