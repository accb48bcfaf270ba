using System.Collections.Concurrent;
using LockActors;
using LockActors.Contracts;

namespace Shop;

/// <summary>Holds a lock for a moment, and checks that it is the only holder and has the highest token.</summary>
public sealed class WorkerGrain(IGrainFactory grains) : Grain, IWorkerGrain
{
    private static readonly ConcurrentDictionary<string, int> Holders = new();
    private static readonly ConcurrentDictionary<string, FencingToken> LastTokens = new();

    public async Task WorkAsync(string key)
    {
        await using var handle = await grains.GetGrain<ILockGrain>(key).AcquireAsync(Patience.Wait);
        Counts.Add("grants");
        if (Holders.AddOrUpdate(key, 1, (_, count) => count + 1) > 1)
        {
            Counts.Add("overlaps", key);
        }

        if (LastTokens.TryGetValue(key, out var last) && handle.FencingToken <= last)
        {
            Counts.Add("tokens out of order", $"{key} has {handle.FencingToken} after {last}");
        }

        LastTokens[key] = handle.FencingToken;
        await Task.Delay(10);       // the work
        Holders.AddOrUpdate(key, 0, (_, count) => count - 1);
        if (!await handle.ReleaseAsync())
        {
            Counts.Add("lost locks", key);
        }
    }
}
