namespace LockActors.Engine.Tests;

/// <summary>A wait ends while its caller has no open call. The next poll must get the answer that an open call would
/// have got, because only a caller whose acquire was unavailable cancels what a failed write may have left.</summary>
public sealed class TimeoutBetweenPollsTests : GrainAndStandby
{
    private static readonly LockRequest Polling = Request(2, LockMode.Semaphore) with
    {
        Wait = TimeSpan.FromSeconds(1),
        Hold = TimeSpan.FromMilliseconds(100),
    };

    [Fact]
    public void Poll_AfterAWriteOfItsPermitHasFailed_IsUnavailable()
    {
        Grain.Acquire(Polling);
        Answer[] answers = [.. Grain.Failed(), .. Grain.Advance(1.2)];
        answers.Only(AnswerKind.Queued);

        Grain.Acquire(Polling).Only(AnswerKind.Unavailable);
    }

    [Fact]
    public void Poll_WhileTheStoreAnswers_TimesOut()
    {
        Hold(Grain, Request(1));
        Key.Run(Grain, static rig => rig.Acquire(Polling));
        Pass(0.2);
        Assert.Equal(AnswerKind.Queued, Key.Ask(Grain, static rig => rig.Expire()));
        Pass(1);
        Key.Run(Grain, static rig => rig.Expire());

        Assert.Equal(AnswerKind.TimedOut, Acquire(Grain, Polling).Kind);
    }
}
