namespace LockActors.Engine.Tests;

/// <summary>A call names only the lease of a scope, and the load that looks for its latest hold fails. The call takes
/// effect all the same, as it did in release 0.9.</summary>
public sealed class UnnamedHoldTests : GrainAndStandby
{
    [Fact]
    public void Release_WhoseLoadFails_IsAnsweredAtOnceAndFreesTheLockLater()
    {
        var lease = Hold(Grain, InScope(1));
        Assert.Empty(Grain.Release(lease));

        Assert.True(Grain.Failed().Only(AnswerKind.Released).AwaitsStore);

        RetryAtGrain();
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void Release_WhoseLoadFails_KeepsTheLockForAHoldThatTheStandbyAdded()
    {
        var lease = Hold(Grain, InScope(1));
        Hold(Standby, InScope(2));
        Grain.Release(lease);
        Grain.Failed().Only(AnswerKind.Released);

        RetryAtGrain();

        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Key.Run(Grain, rig => rig.Release(lease)).Only(AnswerKind.Released);
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Fact]
    public void LetExpire_WhoseLoadFails_IsNoted()
    {
        var lease = Hold(Grain, InScope(1));
        Assert.Empty(Grain.LetExpire(lease));

        Grain.Failed().Only(AnswerKind.Noted);
    }

    private void RetryAtGrain()
    {
        Pass(1);
        Key.Run(Grain, static rig => rig.Expire());
    }
}
