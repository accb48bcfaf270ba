using System.Collections.Concurrent;

namespace LockActors.Client.Orleans;

/// <summary>Caches the silo of each key until the next survey. Concurrent lookups share one call to the entry, because
/// each call makes the entry ask all silos.</summary>
internal sealed class KeyLocations(Func<string[], Task<SiloAddress[]>> locate, TimeProvider time)
{
    private const int MaxKeysPerCall = 1000;

    private static readonly TimeSpan BatchWindow = TimeSpan.FromMilliseconds(2);

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<LockKey, Lookup> _known = new();
    private (List<string> Keys, Task<SiloAddress[]> Silos)? _collecting;

    /// <summary>Clears the cache, which becomes outdated as actors are created and evicted.</summary>
    public void Forget() => _known.Clear();

    /// <summary>Gets the silo of a key. An overdue lookup is not shared, because its message may be lost, and then
    /// neither a new call nor a retry of the key could leave this process.</summary>
    public Task<SiloAddress> OfAsync(LockKey key)
    {
        var now = time.Monotonic();
        return _known.TryGetValue(key, out var known) && (known.Silo.IsCompleted || now < known.OverdueAt)
            ? known.Silo
            : (_known[key] = new(AskAsync(key).Observed(), now + LockRequest.OverdueAfter)).Silo;
    }

    public Task<SiloAddress[]> OfAsync(string[] keys) => EmptyCallContext.Run(locate, keys).Observed();

    private async Task<SiloAddress> AskAsync(LockKey key)
    {
        Task<SiloAddress[]> silos;
        int index;
        lock (_gate)
        {
            if (_collecting is not { Keys.Count: < MaxKeysPerCall })
            {
                List<string> keys = [];
                _collecting = (keys, SendSoonAsync(keys));
            }

            silos = _collecting.Value.Silos;
            index = _collecting.Value.Keys.Count;
            _collecting.Value.Keys.Add(key.Value);
        }

        return (await silos.ConfigureAwait(false))[index];
    }

    private async Task<SiloAddress[]> SendSoonAsync(List<string> keys)
    {
        await Task.Delay(BatchWindow, time).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (_gate)
        {
            _collecting = _collecting?.Keys == keys ? null : _collecting;
        }

        return await OfAsync([.. keys]).ConfigureAwait(false);
    }

    private sealed record Lookup(Task<SiloAddress> Silo, TimeSpan OverdueAt);
}
