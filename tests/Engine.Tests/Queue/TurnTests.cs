namespace LockActors.Engine.Tests;

/// <summary>A process that keeps a lock busy leaves gaps for processes that can only poll.</summary>
public class TurnTests
{
    private readonly Rig _rig = new(takesTurns: true);

    [Theory]
    [InlineData(60, 1.1)]
    [InlineData(1, 0.5)]
    public void Waiter_AfterAWholeTurn_WaitsForTheGapOrHalfOfItsTime(double wait, double delay)
    {
        Use(times: 4);

        Assert.Empty(_rig.Acquire(99, wait));

        Assert.Empty(_rig.Advance(delay - 0.01));
        _rig.Advance(0.02).To(99, AnswerKind.Granted);
    }

    [Fact]
    public void HandOff_AfterAWholeTurn_LeavesTheGapAndThenStartsANewTurn()
    {
        _rig.Acquire(1);
        for (var next = 2; next <= 6; next++)
        {
            _rig.Acquire(next, wait: 60);
        }

        for (var holder = 1; holder <= 3; holder++)
        {
            _rig.Advance(1);
            _rig.Release(holder).To(holder + 1, AnswerKind.Granted);
        }

        _rig.Advance(1);
        _rig.Release(4).Only(AnswerKind.Released);
        Assert.Empty(_rig.Advance(1));
        _rig.Advance(0.2).To(5, AnswerKind.Granted);
        _rig.Release(5).To(6, AnswerKind.Granted);
    }

    [Fact]
    public void TryAcquire_InTheGap_IsGranted()
    {
        Use(times: 4);

        _rig.Acquire(99).Only(AnswerKind.Granted);
    }

    [Fact]
    public void Lock_ThatIsFreeAThirdOfTheTime_HasNoGap()
    {
        Use(times: 20, freeFor: 0.5);

        _rig.Acquire(99, wait: 60).Only(AnswerKind.Granted);
    }

    [Fact]
    public void Lock_ThatNoOtherProcessWants_HasNoGapUntilOneAsks()
    {
        _rig.IsWantedElsewhere = false;
        Use(times: 19);

        _rig.IsWantedElsewhere = true;
        Use(times: 3, from: 20);

        Assert.Empty(_rig.Acquire(99, wait: 60));
    }

    private void Use(int times, double freeFor = 0, int from = 1)
    {
        for (var request = from; request < from + times; request++)
        {
            _rig.Acquire(request, wait: 60).Only(AnswerKind.Granted);
            _rig.Advance(1);
            _rig.Release(request);
            _rig.Advance(freeFor);
        }
    }
}
