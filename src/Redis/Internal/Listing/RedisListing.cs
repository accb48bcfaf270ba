using LockActors.Actors;
using LockActors.Redis.Redlock;
using LockActors.Redis.Scripts;

namespace LockActors.Redis;

/// <summary>Enumerates the locks on one Redis or on a Redlock quorum. A majority of the masters is enough, because
/// every lease is on a majority too.</summary>
/// <param name="masters">The one Redis, or the masters of the quorum.</param>
/// <param name="judge">Decides from the masters' states which leases a lock has.</param>
internal sealed class RedisListing(
    IReadOnlyList<RedisMaster> masters,
    Func<MasterState[], StoredState> judge,
    RedisLeaseOptions options,
    TimeProvider time) : IStoreListing
{
    /// <summary>How many reads are sent together. Locks that share the connection wait behind them.</summary>
    private const int ReadsAtOnce = 32;

    private readonly KeyScanner _scanner = new(options.KeyPrefix, options.CommandTimeout, time);

    private int Majority => RedlockQuorum.MajorityOf(masters.Count);

    public async Task<KeyScan> ScanAsync(string prefix)
    {
        var scan = new KeyScan();
        var problems = await Task.WhenAll(masters.Select(master => _scanner.ScanAsync(master, prefix, scan)))
            .ConfigureAwait(false);
        if (problems.Count(static problem => problem is null) < Majority)
        {
            scan.Problem = string.Join("; ", problems.OfType<string>());
        }

        return scan;
    }

    public async Task<StoredLocks> ReadAsync(IReadOnlyList<LockKey> keys)
    {
        var reads = await Task.WhenAll(masters.Select(master => ReadAsync(master, keys))).ConfigureAwait(false);
        var locks = new List<StoredLock>();
        foreach (var (at, key) in keys.Index())
        {
            InspectedLock[] votes = [.. reads.Select(read => read.Locks[at]).OfType<InspectedLock>()];
            if (votes.Length >= Majority)
            {
                locks.Add(Describe(key, votes));
            }
        }

        var problems = reads.Select(static read => read.Problem).OfType<string>();
        return new StoredLocks(locks, locks.Count == keys.Count ? null : string.Join("; ", problems));
    }

    private StoredLock Describe(LockKey key, InspectedLock[] votes)
    {
        MasterState[] states = [.. votes.Select(static vote => vote.State)];
        var thirdPartyLeft = MasterState.ThirdPartyLeftOn(states, Majority);
        return new StoredLock(key, judge(states))
        {
            ThirdPartyLeft = thirdPartyLeft,

            // Without a key prefix every key of the Redis is found, and only an expiry suggests a lock.
            IsProbablyData = options.KeyPrefix.Length == 0 && thirdPartyLeft == TimeSpan.MaxValue,
            IsReserved = votes[0].IsReserved,
            Waits = votes[0].Waits,
        };
    }

    /// <summary>Reads locks on one master. A lock that could not be read is null.</summary>
    private async Task<(InspectedLock?[] Locks, string? Problem)> ReadAsync(
        RedisMaster master, IReadOnlyList<LockKey> keys)
    {
        var locks = new InspectedLock?[keys.Count];
        var timeout = master.TimeFor(options.CommandTimeout);
        string? problem = null;
        foreach (var chunk in keys.Index().Chunk(ReadsAtOnce))
        {
            await Task.WhenAll(chunk.Select(entry => ReadOneAsync(entry.Index, entry.Item))).ConfigureAwait(false);

            // The rest would wait as long for nothing. In a cluster, other shards may answer.
            if (Array.TrueForAll(chunk, entry => locks[entry.Index] is null))
            {
                break;
            }
        }

        return (locks, problem);

        async Task ReadOneAsync(int at, LockKey key)
        {
            try
            {
                var reading = master.Link.EvaluateAsync(OperatorScripts.Inspect, key, options.KeyPrefix);
                locks[at] = InspectedLock.Of(await reading.Observed().WaitAsync(timeout, time).ConfigureAwait(false));
            }
            catch (Exception error) when (RedisMaster.IsFailure(error))
            {
                problem = $"{master.Name}: {master.Outages.CauseOf(error, timeout)}";
            }
        }
    }
}
