namespace LockActors.Engine.Tests;

/// <summary>Calls pile up during the first load: an exclusive try-acquire, a waiter, and another try-acquire.</summary>
public sealed class TryBehindCompatibleWaiterTests : GrainAndStandby
{
    [Fact]
    public void Try_OfAReaderBehindAWaitingReader_IsGranted()
    {
        Hold(Grain, Request(1, LockMode.Shared));

        var answers = Key.Run(Standby, static rig => [.. rig.Acquire(2), .. rig.Read(3, wait: 9), .. rig.Read(4)]);

        answers.To(2, AnswerKind.Busy);
        answers.To(3, AnswerKind.Granted);
        answers.To(4, AnswerKind.Granted);
    }

    [Theory]
    [InlineData(1, AnswerKind.Granted)]
    [InlineData(2, AnswerKind.Busy)]
    [InlineData(3, AnswerKind.Busy)]
    public void Try_ForAPermit_GetsOnlyWhatTheWaiterLeaves(int permitsOfWaiter, AnswerKind expected)
    {
        Key.Take(Grain, 1, limit: 3);

        var answers = Key.Run(
            Standby, rig => [.. rig.Acquire(2), .. rig.Take(3, 3, permitsOfWaiter, wait: 9), .. rig.Take(4, 3)]);

        answers.To(4, expected);
    }
}
