namespace LockActors.Engine.Tests;

/// <summary>The grain admits a waiter to the lease of its scope, whose holds the standby changes meanwhile. The
/// waiter's caller has left, because the standby has served it under an earlier lease.</summary>
public sealed class RepeatedReentryTests : GrainAndStandby
{
    [Fact]
    public void PushedHold_ThatIsWrittenAgainAfterARefusal_EndsUnlessItIsConfirmed()
    {
        var lease = Hold(Standby, InScope(1));
        Grain.Acquire(InScope(2) with { Wait = TimeSpan.FromSeconds(10), Hold = TimeSpan.Zero, Caller = "client" });
        while (Grain.Effect.Verb != StoreVerb.Extend)
        {
            Grain.AnswerFrom(Key.Store);
        }

        Hold(Standby, InScope(3));
        Key.Run(Grain, static _ => []);
        PassConfirmWindow(Grain);

        Release(Grain, lease, hold: 1);
        Assert.Equal(0, Release(Grain, lease, hold: 3).HoldsLeft);
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }
}
