namespace LockActors.Deadlocks;

/// <summary>Searches the wait-for graph for a cycle through one request. It follows edges from lock to lock, because no
/// process knows the whole graph.</summary>
/// <remarks>Only older requests are followed, so exactly one member of a deadlock finds it: the newest. A cycle is then
/// verified by reading every edge again. An ended request or lease never returns, so edges that are present in both
/// reads all existed at the same time in between, and the deadlock is real.</remarks>
/// <param name="graph">The wait-for graph.</param>
/// <param name="origin">The request that the search starts from.</param>
/// <param name="request">The id of that request.</param>
/// <param name="cancellationToken">Cancels the search.</param>
internal sealed class DeadlockSearch(
    IWaitGraph graph, AwaitedLock origin, RequestId request, CancellationToken cancellationToken)
{
    /// <summary>The maximum number of requests visited. A larger deadlock ends in a timeout instead.</summary>
    private const int MaxSteps = 100;

    /// <summary>Records the wait at each lock that the caller holds, then searches for a cycle.</summary>
    /// <returns>The cycle that cancelling this request would break; empty if there is none.</returns>
    public static async ValueTask<IReadOnlyList<DeadlockLink>> RunAsync(
        IWaitGraph graph, LockKey key, DeadlockQuery query, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(query);
        var origin = new AwaitedLock(key, query.Request.ToString(), query.AskedAt);
        await Task.WhenAll(query.Held.Select(held =>
            held.Context.Call(each => graph.NoteAsync(each, origin, query.RememberFor, cancellationToken), held)))
            .ConfigureAwait(false);
        return await new DeadlockSearch(graph, origin, query.Request, cancellationToken).RunAsync()
            .ConfigureAwait(false);
    }

    private async ValueTask<IReadOnlyList<DeadlockLink>> RunAsync()
    {
        var cycle = new List<Step>();
        for (var step = await FindAsync().ConfigureAwait(false); step is not null; step = step.Before)
        {
            cycle.Insert(0, step);
        }

        var verified = await Task.WhenAll(cycle.Select((step, at) =>
            VerifyAsync(step, at + 1 < cycle.Count ? cycle[at + 1].Awaited : origin))).ConfigureAwait(false);
        return verified.All(static still => still)
            ? [.. cycle.Select(static step => new DeadlockLink(step.Awaited.Key, step.By.Name))]
            : [];
    }

    /// <summary>Returns the last step of a cycle back to the origin, or null if there is no cycle.</summary>
    private async ValueTask<Step?> FindAsync()
    {
        var seen = new HashSet<AwaitedLock> { origin };
        var open = new Queue<(AwaitedLock Awaited, Step? Before)>([(origin, null)]);
        while (open.TryDequeue(out var next))
        {
            foreach (var by in await BlockersOfAsync(next.Awaited).ConfigureAwait(false))
            {
                var step = new Step(next.Awaited, by, next.Before);
                if (by.Awaits.Contains(origin))
                {
                    return step;
                }

                foreach (var other in by.Awaits)
                {
                    if (other.IsOlderThan(origin) && seen.Count < MaxSteps && seen.Add(other))
                    {
                        open.Enqueue((other, step));
                    }
                }
            }
        }

        return null;
    }

    /// <summary>Verifies that the request still waits for the same lease, and that its holder still waits for the next
    /// lock.</summary>
    private async Task<bool> VerifyAsync(Step step, AwaitedLock next)
    {
        var blockers = await BlockersOfAsync(step.Awaited).ConfigureAwait(false);
        return blockers.Any(by => by.Token == step.By.Token && by.Awaits.Contains(next));
    }

    /// <summary>Returns the blockers of a request, except its own caller. A caller that requests a lock that it already
    /// holds may not be awaiting that request, and may still release the lock in time.</summary>
    private async ValueTask<IEnumerable<Blocker>> BlockersOfAsync(AwaitedLock awaited)
    {
        var id = awaited == origin ? request : default;
        var all = await graph.BlockersOfAsync(awaited, id, cancellationToken).ConfigureAwait(false);
        return all.Where(by => !by.Awaits.Contains(awaited));
    }

    /// <summary>A waiting request and the holder that blocks it.</summary>
    private sealed record Step(AwaitedLock Awaited, Blocker By, Step? Before);
}
