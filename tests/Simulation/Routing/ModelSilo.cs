using LockActors.Contracts;
using LockActors.Grains;

namespace LockActors.Simulation.Routing;

/// <summary>A silo with the real <see cref="SiloHealth"/>, and a model of its grains.</summary>
internal sealed class ModelSilo : IPeerPings
{
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(1);

    private readonly ModelCluster _cluster;
    private bool _hasStoreFailed;

    public ModelSilo(ModelCluster cluster, Node node, int number, bool isHost)
    {
        _cluster = cluster;
        Node = node;
        IsHost = isHost;
        Self = SiloAddress.FromParsableString($"127.0.0.1:{1000 + number}@1");
        Health = new(this, node);
    }

    public Node Node { get; }

    /// <summary>Whether it has lock grains.</summary>
    public bool IsHost { get; }

    public SiloHealth Health { get; }

    public SiloAddress Self { get; }

    public bool DropsRequests { get; set; }

    public bool DropsReplies { get; set; }

    public bool IsCutFromStore { get; set; }

    public bool Sheds { get; set; }

    public IEnumerable<SiloAddress> Members => _cluster.Silos.Where(silo => silo != this).Select(static it => it.Self);

    public IEnumerable<SiloAddress> Stopping => [];

    public IEnumerable<SiloAddress> OnStore => _cluster.Hosts.Select(static silo => silo.Self);

    public IEnumerable<SiloAddress> Crashed => [];

    public Task PingAsync(SiloAddress silo, bool wasSilent = false) =>
        CallAsync(silo, static _ => Task.FromResult(true));

    public Task<bool> ReachesStoreAsync(SiloAddress silo, bool mustRead) =>
        CallAsync(silo, other => other.ReadStoreAsync(mustRead));

    /// <summary>Calls a silo, and gets the answer here.</summary>
    public async Task<T> CallAsync<T>(SiloAddress address, Func<ModelSilo, Task<T>> call)
    {
        var other = _cluster.Find(address);
        await _cluster.HopAsync(other.Node);
        var result = await call(other);
        await _cluster.HopAsync(Node);
        return result;
    }

    /// <summary>Serves a renewal, which stands for every call of a lock.</summary>
    public async Task<RenewResult> RenewAsync()
    {
        var fails = IsCutFromStore;
        await Task.Delay(fails ? StoreTimeout : _cluster.StoreLatency, Node);
        _hasStoreFailed = fails;
        return new() { Outcome = fails ? RenewOutcome.Unavailable : RenewOutcome.Renewed };
    }

    /// <summary>Chooses a standby for each key, after it has asked the silos that answer.</summary>
    public async Task<SiloAddress[]> LocateAsync(string[] keys)
    {
        var responsive = OnStore.Except(Health.Failing).ToArray();
        await Task.WhenAll(responsive.Select(silo => PingAsync(silo)));
        return Array.ConvertAll(keys, key => responsive[ModelCluster.Hash(key) % responsive.Length]);
    }

    private async Task<bool> ReadStoreAsync(bool mustRead)
    {
        if (mustRead || _hasStoreFailed)
        {
            await Task.Delay(IsCutFromStore ? LockRequest.OverdueAfter : TimeSpan.FromMilliseconds(2), Node);
            _hasStoreFailed = IsCutFromStore;
        }

        return !_hasStoreFailed;
    }
}
