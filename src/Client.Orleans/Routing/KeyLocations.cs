using System.Collections.Concurrent;

namespace LockActors.Client.Orleans;

/// <summary>Asks an entry which silos serve keys, and remembers its answers until the next survey. Keys that are asked
/// for together share a call, because each call makes the entry ask all silos.</summary>
internal sealed class KeyLocations(Func<string[], Task<SiloAddress[]>> locate, TimeProvider time)
{
    private const int MostKeys = 1000;

    private static readonly TimeSpan CollectFor = TimeSpan.FromMilliseconds(2);

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<LockKey, Task<SiloAddress>> _known = new();
    private (List<string> Keys, Task<SiloAddress[]> Silos)? _collecting;

    /// <summary>Forgets where keys are served, because their actors come and go.</summary>
    public void Forget() => _known.Clear();

    public Task<SiloAddress> OfAsync(LockKey key) => _known.GetOrAdd(key, key => AskAsync(key).Observed());

    public Task<SiloAddress[]> OfAsync(string[] keys) => EmptyCallContext.Run(locate, keys).Observed();

    private async Task<SiloAddress> AskAsync(LockKey key)
    {
        Task<SiloAddress[]> silos;
        int index;
        lock (_gate)
        {
            if (_collecting is not { Keys.Count: < MostKeys })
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
        await Task.Delay(CollectFor, time).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (_gate)
        {
            _collecting = _collecting?.Keys == keys ? null : _collecting;
        }

        return await OfAsync([.. keys]).ConfigureAwait(false);
    }
}
