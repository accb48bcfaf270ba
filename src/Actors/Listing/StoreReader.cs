using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>Lists the locks of a lease store in pages. A scan finds their keys, and each page reads the current state
/// of its locks.</summary>
internal sealed class StoreReader(IStoreListing store, TimeProvider time) : IStoreReader
{
    /// <summary>Health checks leave leases below this prefix on a quorum.</summary>
    private static readonly string ProbePrefix = $"{LockKey.HealthProbe}/";

    private readonly ScanCache _scans = new(store, time);

    private Moment Now => new(time.Monotonic(), time.UnixMicroseconds());

    public async ValueTask<LockPage> ListAsync(LockQuery query, CancellationToken cancellationToken)
    {
        var (scan, age) = await _scans.GetAsync(query.Prefix, cancellationToken).ConfigureAwait(false);
        var keys = KeysOf(scan.Keys, query).Take(query.Limit + 1).ToList();
        var read = await store.ReadAsync([.. keys.Take(query.Limit)]).WaitAsync(cancellationToken)
            .ConfigureAwait(false);
        var now = Now;

        // Only the first holder, as in every list.
        var locks = read.Locks.Where(static stored => !stored.IsProbablyData)
            .Select(stored => stored.ToSnapshot(now))
            .Select(static found => found with { Holders = [.. found.Holders.Take(1)] });
        return new LockPage([.. locks], keys.Count > query.Limit ? keys[query.Limit - 1].Value : null, Unreachable: [])
        {
            StoreProblem = scan.Problem ?? read.Problem,
            StoreScanAge = age,
            UnlistedKeys = scan.Unlisted.Count(name => name.StartsWith(query.Prefix, StringComparison.Ordinal)),
        };
    }

    public async ValueTask<LockSnapshot> GetAsync(LockKey key, CancellationToken cancellationToken)
    {
        var read = await store.ReadAsync([key]).WaitAsync(cancellationToken).ConfigureAwait(false);
        return read.Locks is [var stored]
            ? stored.ToSnapshot(Now)
            : throw new LockUnavailableException(key, read.Problem);
    }

    private static IEnumerable<LockKey> KeysOf(string[] sorted, LockQuery query)
    {
        var from = string.CompareOrdinal(query.Prefix, query.After) > 0 ? query.Prefix : query.After;
        var found = Array.BinarySearch(sorted, from, StringComparer.Ordinal);
        var names = sorted.Skip(found < 0 ? ~found : found)
            .TakeWhile(name => name.StartsWith(query.Prefix, StringComparison.Ordinal));
        foreach (var name in names)
        {
            if (name != query.After && !name.StartsWith(ProbePrefix, StringComparison.Ordinal)
                && LockKey.TryParse(name, out var key, out _))
            {
                yield return key;
            }
        }
    }
}
