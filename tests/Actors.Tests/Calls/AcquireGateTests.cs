using LockActors.TestKit;

namespace LockActors.Actors.Tests;

public sealed class AcquireGateTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly SimClock _clock = new();
    private readonly AcquireGate _gate;

    public AcquireGateTests()
    {
        _gate = new(_clock, AcquireGate.StoreStallTimeout);
        for (var i = 0; i < AcquireGate.Capacity; i++)
        {
            Assert.NotNull(_gate.TryEnter());
        }
    }

    public void Dispose() => _gate.Dispose();

    [Fact]
    public void Room_ThatAppearsBeforeTheTimerFires_GoesToTheWaitersInOrder()
    {
        var waiters = Enumerable.Range(0, 2 * AcquireGate.Capacity)
            .Select(_ => _gate.EnterAsync(Patience, default).AsTask()).ToArray();
        _clock.Pause(AcquireGate.StoreStallTimeout);

        Assert.Null(_gate.TryEnter());

        Assert.True(waiters[0].IsCompleted);
        Assert.DoesNotContain(waiters.SkipWhile(static each => each.IsCompleted), static each => each.IsCompleted);
    }

    [Fact]
    public void Calls_ThatAreLateWhileTheProcessIsBehind_CountUntilItHasCaughtUp()
    {
        var isBehind = true;
        using var gate = new AcquireGate(_clock, AcquireGate.TransportStallTimeout, () => isBehind);
        var first = gate.TryEnter()!.Value;
        Fill(gate);

        _clock.Advance(10 * AcquireGate.TransportStallTimeout);

        Assert.Equal(0, Fill(gate));
        first.End(LimitedCallOutcome.Answered);
        Assert.InRange(Fill(gate), 1, 2);
        isBehind = false;
        _clock.Advance(AcquireGate.TransportStallTimeout);
        Assert.InRange(Fill(gate), AcquireGate.Capacity, int.MaxValue);
    }

    [Fact]
    public void Calls_ThatHangWhileTheProcessIsBehind_StopCountingOnceTheyAreOvertaken()
    {
        using var gate = new AcquireGate(_clock, AcquireGate.TransportStallTimeout, static () => true);
        var first = gate.TryEnter()!.Value;
        Fill(gate);
        _clock.Advance(10 * AcquireGate.TransportStallTimeout);
        first.End(LimitedCallOutcome.Unanswered);

        gate.TryEnter()!.Value.End(LimitedCallOutcome.Answered);

        Assert.Equal(AcquireGate.Capacity, Fill(gate));
    }

    [Fact]
    public async Task Dispose_WithWaiters_RefusesThemAndLetsLaterCallsPass()
    {
        var waiter = _gate.EnterAsync(Patience, default).AsTask();

        _gate.Dispose();

        Assert.Null(await waiter.Soon());
        Assert.NotNull(_gate.TryEnter());
    }

    /// <returns>How many calls the gate has admitted.</returns>
    private static int Fill(AcquireGate gate)
    {
        var admitted = 0;
        while (gate.TryEnter() is not null)
        {
            admitted++;
        }

        return admitted;
    }
}
