using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Two requests of one scope wait, and the caller of the second has disconnected when the first is granted.
/// </summary>
public sealed class DisconnectedScopeWaiterTests
{
    private readonly Rig _rig = new();

    public DisconnectedScopeWaiterTests()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 60, scope: "a");
        _rig.Acquire(3, wait: 60, scope: "a");
        _rig.Detach(new(_rig.LastCall), 3);
        _rig.Release(1).To(2, AnswerKind.Granted);
    }

    [Fact]
    public void Waiter_ThatNeverCallsAgain_GetsNoHoldThatWouldKeepTheLock()
    {
        Assert.Equal(0, _rig.Release(2, hold: 2).Only(AnswerKind.Released).HoldsLeft);

        _rig.Acquire(4).Only(AnswerKind.Granted);
    }

    [Fact]
    public void Waiter_ThatCallsAgain_ReentersTheLock()
    {
        Assert.Equal(Some.Lease(2), _rig.Acquire(3, wait: 60, scope: "a").Only(AnswerKind.Granted).Lease);

        Assert.Equal(1, _rig.Release(2, hold: 2).Only(AnswerKind.Released).HoldsLeft);
    }
}
