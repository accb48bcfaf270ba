namespace LockActors;

/// <summary>Merges the locks that a service knows with the locks in its lease store. The service knows its own holders
/// and waiters in detail; only the store knows about other processes.</summary>
internal static class MergedLockList
{
    /// <summary>How much more each further range reads for a lock that the page lacks. A few released locks then cost a
    /// few reads, and a filter that rarely matches soon gets whole ranges.</summary>
    private const int Growth = 8;

    /// <summary>Runs a query that has <see cref="LockQuery.IncludeStore"/> set. The service is queried without that
    /// option.</summary>
    public static async ValueTask<LockPage> ListAsync(
        ILockService service, IStoreReader store, LockQuery query, CancellationToken cancellationToken)
    {
        if (query.Waiter.Length > 0)
        {
            // The store does not know the names of waiters.
            return await service.ListAsync(query with { IncludeStore = false }, cancellationToken)
                .ConfigureAwait(false);
        }

        // Filters apply to the combined lock, so both sides are read without them.
        var range = new LockQuery
        {
            Prefix = query.Prefix,
            After = query.Count ? "" : query.After,
            Limit = query.Count ? LockQuery.MaxLimit : Math.Min(query.Limit + 1, LockQuery.MaxLimit),
        };
        var page = new LockPage([], Next: null, Unreachable: []);
        var locks = new List<LockSnapshot>();
        var total = 0;
        var readsPerLock = 1;
        while (true)
        {
            var part = await ReadRangeAsync(service, store, range, cancellationToken).ConfigureAwait(false);
            var matches = part.Locks.Where(query.Matches).ToList();
            total += matches.Count;
            locks.AddRange(matches.Where(found => string.CompareOrdinal(found.Key.Value, query.After) > 0)
                .Take(query.Limit + 1 - locks.Count));
            page = page with
            {
                Unreachable = [.. page.Unreachable.Union(part.Unreachable)],
                StoreProblem = page.StoreProblem ?? part.StoreProblem,
                StoreScanAge = page.StoreScanAge ?? part.StoreScanAge,
                UnlistedKeys = part.UnlistedKeys,
            };
            if (part.Next is null || (locks.Count > query.Limit && !query.Count))
            {
                break;
            }

            readsPerLock = Math.Min(readsPerLock * Growth, LockQuery.MaxLimit);
            var wanted = query.Count ? LockQuery.MaxLimit : (query.Limit + 1 - locks.Count) * readsPerLock;
            range = range with { After = part.Next, Limit = Math.Min(wanted, LockQuery.MaxLimit) };
        }

        return page with
        {
            Locks = [.. locks.Take(query.Limit)],
            Next = locks.Count > query.Limit ? locks[query.Limit - 1].Key.Value : null,
            Total = query.Count ? total : null,
        };
    }

    /// <summary>Describes one lock, with the processes that wait for it. If only the store knows the lock, the service
    /// is not asked: it would take the lease over, list it as its own, and report it as restored.</summary>
    public static async ValueTask<LockSnapshot> GetAsync(
        ILockService service, IStoreReader store, LockKey key, CancellationToken cancellationToken)
    {
        LockSnapshot stored;
        try
        {
            stored = await store.GetAsync(key, cancellationToken).ConfigureAwait(false);
        }
        catch (LockUnavailableException)
        {
            return await service.GetAsync(key, cancellationToken).ConfigureAwait(false);
        }

        if (stored.State != LockState.Free)
        {
            var known = await service.ListAsync(new LockQuery { Prefix = key.Value, Limit = 1 }, cancellationToken)
                .ConfigureAwait(false);
            if (known.Unreachable.Count == 0 && known.Locks.All(found => found.Key != key))
            {
                return stored;
            }
        }

        var own = await service.GetAsync(key, cancellationToken).ConfigureAwait(false);
        return WithWaiters(own, own, stored);
    }

    private static LockSnapshot Combine(LockSnapshot own, LockSnapshot stored) =>
        WithWaiters(WithHolders(own, stored), own, stored);

    private static bool IsHeldHere(LockSnapshot own) => own is { State: LockState.Held, IsHeldElsewhere: false };

    private static LockSnapshot WithWaiters(LockSnapshot found, LockSnapshot own, LockSnapshot stored)
    {
        // While another process holds the lock, a service with waiters is one of the waiting processes itself.
        var others = Math.Max(0, stored.WaitingProcesses - (own.WaiterCount > 0 && !IsHeldHere(own) ? 1 : 0));
        return found with
        {
            WaitingProcesses = others,
            WaitingOnSilos = own.WaitingOnSilos,
            Backlogs = own.Backlogs,
            WaiterCount = own.WaiterCount + others,
            LongestWait = new[] { own.LongestWait, stored.LongestWait }.Max(),
        };
    }

    private static LockSnapshot WithHolders(LockSnapshot own, LockSnapshot stored)
    {
        if (IsHeldHere(own))
        {
            // The store has one lease for each service that shares the lock. One of them is this service's.
            return own with { HolderCount = own.HolderCount + Math.Max(0, stored.HolderCount - 1) };
        }

        if (own.State == LockState.HeldOverlong || (stored.State == LockState.Free && !own.IsHeldElsewhere))
        {
            return own with { HeldOutsideFor = stored.HeldOutsideFor };
        }

        // What the service once read from the store may have been renewed or released since.
        return stored with { Member = own.Member, Waiters = own.Waiters };
    }

    /// <summary>Reads a page from the service and one from the store, and merges the key range that both
    /// cover.</summary>
    private static async ValueTask<LockPage> ReadRangeAsync(
        ILockService service, IStoreReader store, LockQuery range, CancellationToken cancellationToken)
    {
        // The store first: a scan can take seconds, and the service's answer would be stale after it.
        var stored = await store.ListAsync(range, cancellationToken).ConfigureAwait(false);
        var own = await service.ListAsync(range, cancellationToken).ConfigureAwait(false);
        var locks = stored.Locks.ToDictionary(static found => found.Key);
        foreach (var found in own.Locks)
        {
            if (locks.TryGetValue(found.Key, out var inStore))
            {
                locks[found.Key] = Combine(found, inStore);
            }
            else
            {
                var isCertainlyFree = stored is { StoreProblem: null, StoreScanAge: null };
                locks[found.Key] = isCertainlyFree
                    ? Combine(found, new LockSnapshot { Key = found.Key, State = LockState.Free })
                    : found;
            }
        }

        var end = new[] { own.Next, stored.Next }.Min(StringComparer.Ordinal);
        return stored with
        {
            Locks =
            [
                .. locks.Values
                    .Where(found => end is null || string.CompareOrdinal(found.Key.Value, end) <= 0)
                    .Where(static found => found.State != LockState.Free || found.WaiterCount > 0)
                    .OrderBy(static found => found.Key.Value, StringComparer.Ordinal),
            ],
            Next = end,
            Unreachable = own.Unreachable,
        };
    }
}
