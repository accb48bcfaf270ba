using LockActors.Actors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>Keys that are used again and again keep their actors, up to a limit.</summary>
public sealed class RecurringKeyTests : IDisposable
{
    private const int Limit = 1_000;

    private readonly SimClock _clock = new();
    private readonly ActorTable _table;

    public RecurringKeyTests() =>
        _table = new(LockLimits.Default, NoLeaseStore.Instance, LockActor.Memory, _clock, new ProcessMonitor(_clock))
        {
            MaxRecurringKeys = Limit,
        };

    public void Dispose() => _table.Dispose();

    [Theory]
    [InlineData(Limit)]
    [InlineData(3 * Limit)]
    public async Task Keys_InRotation_KeepAsManyActorsAsTheLimitAllows(int keys)
    {
        await UseAsync("order", keys);
        var before = await UseAsync("order", keys);

        var after = await UseAsync("order", keys);

        Assert.Equal(Limit, before.Intersect(after).Count());
        Assert.InRange(_table.Index.Count, Limit, Limit + IdleActorEvictor.Capacity + 2);
    }

    [Fact]
    public async Task Keys_ThatAreUsedOnce_NeitherStayNorDisplaceRecurringOnes()
    {
        await UseAsync("order", 10);
        await UseAsync("first", Limit);
        var recurring = await UseAsync("order", 10);

        await UseAsync("second", 2 * Limit);

        Assert.DoesNotContain(recurring, static actor => actor.IsRetired);
        Assert.InRange(_table.Index.Count, 10, 10 + IdleActorEvictor.Capacity + 2);
    }

    [Fact]
    public async Task Keys_ThatRecur_StayWhileTheyAreUsedAndNoLonger()
    {
        await UseAsync("order", Limit);
        var first = await UseAsync("order", Limit);
        for (var round = 0; round < 4; round++)
        {
            _clock.Advance(20);
            Assert.Equal(first, await UseAsync("order", Limit));
        }

        _clock.Advance(32);

        Assert.Equal(0, _table.Index.Count);
    }

    [Fact]
    public void Histories_OfRoutineUse_LeaveMostOfTheBudgetToOtherEvents()
    {
        var budget = new HistoryBudget(100);

        Assert.True(budget.TryTake(10, isRoutine: true));
        Assert.False(budget.TryTake(1, isRoutine: true));
        Assert.True(budget.TryTake(90, isRoutine: false));
        Assert.False(budget.TryTake(1, isRoutine: false));
        Assert.True(budget.TryTake(0, isRoutine: true));
    }

    /// <summary>Acquires and releases some keys, and returns the actors that served them.</summary>
    private async Task<List<LockActor>> UseAsync(string prefix, int keys)
    {
        var actors = new List<LockActor>();
        for (var i = 0; i < keys; i++)
        {
            _clock.Advance(0.001);
            var actor = _table.Get($"{prefix}/{i}");
            var reply = await actor.AcquireAsync(new LockRequest { Id = RequestId.New(), Ttl = LockActor.Memory });
            await actor.ReleaseAsync(reply.Grant!.LeaseId, null);
            actors.Add(actor);
        }

        return actors;
    }
}
