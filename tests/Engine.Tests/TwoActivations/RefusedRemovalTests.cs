namespace LockActors.Engine.Tests;

/// <summary>The removal of a scope's lease is refused, because another activation has added a hold. The release is not
/// in the store until the machine has loaded the holds, and has written them without the released one.</summary>
public sealed class RefusedRemovalTests : GrainAndStandby
{
    [Fact]
    public void Release_WhileItsLoadIsInFlight_KeepsTheActivationFromLeaving()
    {
        var lease = Hold(Standby, InScope(1));
        Hold(Grain, InScope(2));
        Standby.Release(lease, Request(1).Id);
        Assert.Equal(StoreVerb.Remove, Standby.Effect.Verb);

        Assert.Empty(Standby.AnswerFrom(Key.Store));

        Assert.Equal(StoreVerb.Load, Standby.Effect.Verb);
        Assert.True(Standby.Machine.HasPendingRemoval);
        Assert.True(Standby.Machine.OwesStore);
    }

    [Fact]
    public void Release_OfAnActivationThatStopsDuringTheLoad_IsWritten()
    {
        var lease = Hold(Standby, InScope(1));
        Hold(Grain, InScope(2));
        Standby.Release(lease, Request(1).Id);
        Standby.AnswerFrom(Key.Store);
        Standby.Drain();

        Key.Run(Standby, rig => rig.AnswerFrom(Key.Store)).Only(AnswerKind.Released);

        Assert.False(Standby.Machine.OwesStore);
        Release(Grain, lease, 2);
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }
}
