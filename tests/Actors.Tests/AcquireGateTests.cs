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
    public async Task Dispose_WithWaiters_RefusesThemAndLetsLaterCallsPass()
    {
        var waiter = _gate.EnterAsync(Patience, default).AsTask();

        _gate.Dispose();

        Assert.Null(await waiter.Soon());
        Assert.NotNull(_gate.TryEnter());
    }
}
