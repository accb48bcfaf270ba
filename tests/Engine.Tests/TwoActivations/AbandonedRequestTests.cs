namespace LockActors.Engine.Tests;

/// <summary>A caller has given up a request, which a late call or a late write must not turn into a hold.</summary>
public sealed class AbandonedRequestTests : GrainAndStandby
{
    [Fact]
    public void Acquire_ThatArrivesAfterItsConfirmationWasRefused_GetsNoHold()
    {
        var lease = Hold(Grain, InScope(1));
        Acquire(Standby, Overdue(InScope(2)));
        PassConfirmWindow(Standby);
        Assert.Equal(AnswerKind.Lost, Key.Ask(Grain, rig => rig.Confirm(lease, InScope(2).Id)));

        Assert.Equal(AnswerKind.Ended, Acquire(Grain, Overdue(InScope(2))).Kind);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Write_ThatArrivesAfterItsCancellationAndAMigration_KeepsNoCallerOut(LockMode mode)
    {
        Grain.Acquire(Request(1, mode) with { Wait = TimeSpan.FromSeconds(1), Hold = TimeSpan.FromSeconds(1) });
        var late = Grain.Effect;
        Pass(2);
        Key.Run(Grain, static rig => rig.Failed());
        Key.Run(Grain, static rig => rig.Cancel(1));
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);

        Key.Store.Apply(late, Key.Now);

        Assert.Equal(AnswerKind.Granted, Acquire(next, Request(2)).Kind);
    }
}
