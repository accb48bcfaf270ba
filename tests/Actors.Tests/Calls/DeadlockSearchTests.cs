using LockActors.Deadlocks;

namespace LockActors.Actors.Tests;

/// <summary>A cycle of waits is a deadlock only if all of its edges are still there when they are read again.</summary>
public sealed class DeadlockSearchTests
{
    [Theory]
    [InlineData(null, 3)]
    [InlineData("0", 0)]
    [InlineData("1", 0)]
    [InlineData("2", 0)]
    public async Task Search_WhenOneLockOfACycleChangesItsHolder_FindsNoDeadlock(string? changing, int links)
    {
        var query = new DeadlockQuery { Request = RequestId.New(), AskedAt = DateTimeOffset.MaxValue, Held = [] };
        AwaitedLock[] waits =
            [new("0", $"{query.Request}", query.AskedAt), new("1", "", default), new("2", "", default)];

        var cycle = await DeadlockSearch.RunAsync(new Cycle(waits, changing), "0", query, default);

        Assert.Equal(links, cycle.Count);
    }

    /// <summary>The holder of each lock waits for the next one.</summary>
    /// <param name="changing">The lock that has a new holder at each read.</param>
    private sealed class Cycle(AwaitedLock[] waits, string? changing) : IWaitGraph
    {
        private long _reads;

        public Task NoteAsync(
            HeldLock held, AwaitedLock awaited, TimeSpan memory, CancellationToken cancellationToken) =>
            Task.CompletedTask;

        public ValueTask<IReadOnlyList<Blocker>> BlockersOfAsync(
            AwaitedLock awaited, RequestId request, CancellationToken cancellationToken)
        {
            var next = waits[(Array.IndexOf(waits, awaited) + 1) % waits.Length];
            return new([new Blocker("holder", awaited.Key.Value == changing ? ++_reads : 0, [next])]);
        }
    }
}
