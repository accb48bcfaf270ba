using LockActors.Cli.Backends;
using LockActors.Wire;

namespace LockActors.Cli.Commands;

/// <summary>Reads the state of a lease store for <c>lockctl status --store</c>.</summary>
internal static class StoreStatusReader
{
    private const string Check = "store";
    private const int MaxTtlDiffersEvent = 2020;

    public static async Task<ServerStatus> ReadAsync(Session session, StoreAddress store)
    {
        try
        {
            var backend = (store with { OmitsMaxTtlWarning = store.MaxTtl is null })
                .Open(session, StoreAccessKind.Check);
            await using var disposal = backend.ConfigureAwait(false);
            var status = await ReadAsync(backend, session.Time).ConfigureAwait(false);

            // This command grants no lock, so its default MaxTtl endangers none. The difference matters only as a
            // reason why masters seem to have no vote.
            return store.MaxTtl is null && status is { IsReady: true, Findings: { } findings }
                ? status with { Findings = [.. findings.Where(static one => one.EventId != MaxTtlDiffersEvent)] }
                : status;
        }
        catch (LockUnavailableException error)
        {
            return new ServerStatus { Server = session.Store!, IsStore = true, Problem = error.Detail };
        }
    }

    private static async Task<ServerStatus> ReadAsync(DirectStoreBackend backend, TimeProvider time)
    {
        var problem = await backend.WhyUnreachableAsync().ConfigureAwait(false);
        var cluster = await backend.DescribeAsync().ConfigureAwait(false);
        var status = new ServerStatus { Server = backend.Name, IsStore = true, Cluster = cluster };
        if (problem is not null && !cluster.Masters.Any(static master => master.Up))
        {
            return status with { Problem = problem };
        }

        problem ??= await backend.WhyNotWritableAsync().ConfigureAwait(false);
        var findings = await backend.ReadFindingsAsync().ConfigureAwait(false);
        status = status with { IsReachable = true, IsReady = problem is null, Findings = findings };
        if (problem is not null)
        {
            status = status with { Failing = [Check], Reasons = new Dictionary<string, string> { [Check] = problem } };
        }

        return await AddCountsAsync(status, backend, time).ConfigureAwait(false);
    }

    private static async Task<ServerStatus> AddCountsAsync(
        ServerStatus status, DirectStoreBackend backend, TimeProvider time)
    {
        var locks = new List<LockSnapshot>();
        for (var after = ""; after is not null;)
        {
            var page = await backend.ListAsync(new LockQuery { After = after, Limit = LockQuery.MaxLimit })
                .ConfigureAwait(false);
            if (page.StoreProblem is { } problem)
            {
                return status with { Refusal = problem };
            }

            locks.AddRange(page.Locks);
            after = page.Next;
        }

        return status with
        {
            Overview = new OverviewAnswer
            {
                At = time.GetUtcNow(),
                Held = locks.Count(static found => found.State is LockState.Held or LockState.HeldOutside),
                Waiting = locks.Sum(static found => found.WaiterCount),
                Contended = locks.Count(static found => found.WaiterCount > 0),
            },
        };
    }
}
