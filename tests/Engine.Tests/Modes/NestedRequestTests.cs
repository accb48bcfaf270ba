using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A request of a scope that holds the lock passes the waiters, which are waiting for that scope.</summary>
public sealed class NestedRequestTests : GrainAndStandby
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Fact]
    public void Read_ThatWasQueuedWhileTheStoreFailed_PassesTheWriter()
    {
        Hold(Grain, Read(1));
        Grain.Acquire(Waiting(Request(2)));
        Grain.Acquire(Waiting(Read(3)));
        Grain.Failed();

        Pass(0.1);

        Key.Run(Grain, static rig => rig.Expire()).To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Read_ThatWasQueuedBeforeTheHoldersWereLoaded_PassesTheWriter()
    {
        Hold(Grain, Read(1));
        Standby.Acquire(Waiting(Request(2)));

        Key.Run(Standby, static rig => rig.Acquire(Waiting(Read(3)))).To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Try_WhoseScopeHasJoinedAtTheOtherActivation_PassesTheWriter()
    {
        Hold(Grain, Request(1, LockMode.Shared));
        Key.Run(Grain, static rig => rig.Acquire(Waiting(Request(2))));
        Hold(Standby, Read(3));

        Assert.Equal(AnswerKind.Granted, Acquire(Grain, Read(4)).Kind);
    }

    [Fact]
    public void Read_OfAnotherScope_StaysBehindTheWriter()
    {
        Hold(Grain, Read(1));
        Standby.Acquire(Waiting(Request(2)));
        var other = Waiting(Read(3)) with { ReentrancyScope = Some.Scope("b") };

        Assert.Empty(Key.Run(Standby, rig => rig.Acquire(other)));
    }

    [Fact]
    public void Try_WhileTheLeaseOfItsScopeIsBeingWritten_Reenters()
    {
        var local = Rig.OnStore();
        local.Acquire(Waiting(InScope(1)));

        Assert.Empty(local.Acquire(InScope(2)));

        local.Placed().To(1, AnswerKind.Granted);
        local.Placed().To(2, AnswerKind.Granted);
    }

    [Fact]
    public void Try_BehindAWriterAfterTheLastReaderHasLeft_IsRefused()
    {
        var lease = Hold(Grain, Read(1));
        Grain.Acquire(Waiting(Request(2)));
        Grain.Release(lease);

        Grain.Acquire(Request(3, LockMode.Upgradeable)).Only(AnswerKind.Busy);
    }

    [Fact]
    public void Try_BehindAWaiterOfItsScopeWhileTheLockIsBeingFreed_Reenters()
    {
        Grain.Release(Hold(Grain, Request(1)));
        Grain.Acquire(Waiting(InScope(2)));

        Key.Run(Grain, static rig => rig.Acquire(InScope(3))).To(3, AnswerKind.Granted);
    }

    private static LockRequest Read(int number) => InScope(number) with { Mode = LockMode.Shared };

    private static LockRequest Waiting(LockRequest request) => request with { Wait = Minute, Hold = Minute };
}
