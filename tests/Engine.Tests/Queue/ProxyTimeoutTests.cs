using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A server reports the timeout of its client's request, which that client may have repeated elsewhere.
/// </summary>
public sealed class ProxyTimeoutTests
{
    private readonly Rig _rig = new();

    [Theory]
    [InlineData(LockMode.Exclusive, 0)]
    [InlineData(LockMode.Shared, 0)]
    [InlineData(LockMode.Semaphore, 2)]
    public void Grant_ThatIsConfirmed_Stays(LockMode mode, int limit)
    {
        var lease = GrantProvisionally(mode, limit);
        _rig.Confirm(lease);

        _rig.Cancel(1, CancelReason.ProxyTimeout).Only(AnswerKind.Unavailable);

        _rig.Acquire(2).Only(AnswerKind.Busy);
        _rig.Renew(lease).Only(AnswerKind.Renewed);
    }

    [Theory]
    [InlineData(LockMode.Exclusive, 0)]
    [InlineData(LockMode.Shared, 0)]
    [InlineData(LockMode.Semaphore, 2)]
    public void Grant_ThatIsProvisional_Ends(LockMode mode, int limit)
    {
        GrantProvisionally(mode, limit);

        _rig.Cancel(1, CancelReason.ProxyTimeout).Only(AnswerKind.Cancelled);

        _rig.Acquire(2).Only(AnswerKind.Granted);
    }

    [Fact]
    public void Grant_ThatAnotherActivationHasMade_Stays()
    {
        var rig = new Rig(manualStore: true, durable: true);
        rig.Cancel(7, CancelReason.ProxyTimeout);

        rig.Load(Rig.Foreign).Only(AnswerKind.Unavailable);

        Assert.Equal(StoreVerb.None, rig.Effect.Verb);
    }

    [Theory]
    [InlineData(false, AnswerKind.Cancelled)]
    [InlineData(true, AnswerKind.Unavailable)]
    public void Hold_OfAConfirmedScope_EndsOnlyIfItIsUnconfirmed(bool isConfirmed, AnswerKind answer)
    {
        var key = new Activations();
        var rig = key.Start();
        var lease = key.Run(rig, static each => each.Acquire(1, scope: "a")).Only(AnswerKind.Granted).Lease;
        var late = Some.LockRequest(2) with
        {
            ReentrancyScope = Some.Scope("a"),
            AlwaysConfirms = true,
            IsOverdue = true,
        };
        Assert.False(key.Run(rig, each => each.Acquire(late)).Only(AnswerKind.Granted).Confirmed);
        if (isConfirmed)
        {
            key.Run(rig, each => each.Confirm(lease, late.Id));
        }

        key.Run(rig, static each => each.Cancel(2, CancelReason.ProxyTimeout)).Only(answer);

        key.Run(rig, each => each.Renew(lease)).Only(AnswerKind.Renewed);
    }

    [Fact]
    public void Grant_WhoseOwnCallerTimesOut_Ends()
    {
        _rig.Acquire(1);

        _rig.Cancel(1, CancelReason.Timeout).Only(AnswerKind.Cancelled);

        _rig.Acquire(2).Only(AnswerKind.Granted);
    }

    [Fact]
    public void Waiter_TimesOut()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 10, hold: 0);

        _rig.Cancel(2, CancelReason.ProxyTimeout).Only(AnswerKind.Cancelled);

        _rig.Acquire(2, wait: 10).Only(AnswerKind.TimedOut);
    }

    /// <summary>A grant whose answer is lost is provisional.</summary>
    private LeaseId GrantProvisionally(LockMode mode, int limit)
    {
        var grant = _rig.Acquire(1, mode: mode, limit: limit).Only(AnswerKind.Granted);
        _rig.Detach(grant.Call, 1);
        return grant.Lease;
    }
}
