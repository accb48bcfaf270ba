using LockActors.Client.Orleans;
using LockActors.Contracts;

namespace LockActors.Simulation.Routing;

/// <summary>The routes of a caller into a <see cref="ModelCluster"/>.</summary>
internal sealed class ModelRoutes(ModelCluster cluster, ModelCluster.Caller caller) : IRoutes
{
    private readonly Dictionary<IAddressable, string> _keys = new(ReferenceEqualityComparer.Instance);
    private int _lastRoute;

    public bool AreAvailable => true;

    public bool IsEntry => caller.Silo is { IsHost: true };

    /// <summary>None, because no lookup of a single key stalls in this model.</summary>
    public IEnumerable<SiloAddress> OtherHosts => [];

    public ILockGrain GrainOf(string key, Action onCall)
    {
        var grain = Reference.To<ILockGrain>(async _ =>
        {
            onCall();
            return await cluster.RenewAtGrainAsync(caller, key);
        });
        _keys[grain] = key;
        return grain;
    }

    public IRoute NewRoute() => new Route(cluster, caller, $"route {++_lastRoute}");

    public IEnumerable<Func<Task>> PingsBeside(IReadOnlyCollection<IAddressable> overdue)
    {
        var gateways = overdue.Select(grain => new Route(cluster, caller, _keys[grain]));
        var silos = cluster.Hosts.Select(silo => new Route(cluster, caller, $"{silo.Self}") { Hint = silo });
        return caller.Silo is null
            ? gateways.Concat(silos).Select(static route => (Func<Task>)(() => route.PingAsync(wasSilent: false)))
            : [];
    }

    private sealed class Route(ModelCluster cluster, ModelCluster.Caller caller, string id) : IRoute, ISiloStandbyGrain
    {
        private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(5);

        public ModelSilo? Hint { get; init; }

        public ISiloStandbyGrain Entry => this;

        public Task<ClusterSurvey> SurveyAsync() => AskAsync(static entry => entry.Health.CheckAsync());

        public async Task<bool> PingAsync(bool wasSilent)
        {
            var ping = AskAsync(static _ => Task.FromResult(true));
            return await Task.WhenAny(ping, Task.Delay(PingTimeout, caller.Node)) == ping
                ? await ping
                : throw new TimeoutException("Response did not arrive on time");
        }

        public Task<SiloAddress[]> LocateAsync(string[] keys) => AskAsync(entry => entry.LocateAsync(keys));

        public T Reach<T>(GrainType type, string key, SiloAddress? silo)
            where T : IAddressable => (T)Reference.To<ILockGrain>(async _ =>
            {
                cluster.RelayedCalls++;
                cluster.RelayedKeys.Add(key);
                return await SendAsync(entry => silo is null
                    ? cluster.RenewAtGrainAsync(new(entry.Node, entry), key)
                    : entry.CallAsync(silo, static standby => standby.RenewAsync()));
            });

        public Task<SiloAddress[]?> FindSilentSilosAsync() => throw new NotSupportedException();

        public Task<byte[]> RankActorsAsync(string[] keys) => throw new NotSupportedException();

        public Task ApplyEndingsAsync(LeaseEnding[] endings) => throw new NotSupportedException();

        public Task<ReleaseResult?> LookUpReleaseAsync(LeaseEnding release) => throw new NotSupportedException();

        public Task<bool> TakeHistoryAsync(byte[] intervals) => throw new NotSupportedException();

        public Task<object> ReadMembersAsync() => throw new NotSupportedException();

        private Task<T> AskAsync<T>(Func<ModelSilo, Task<T>> run)
        {
            cluster.RoutingCalls++;
            return SendAsync(run);
        }

        private Task<T> SendAsync<T>(Func<ModelSilo, Task<T>> run) => cluster.SendAsync(
            caller, id, isOfLock: false, first => Hint ?? (first.IsHost ? first : cluster.HostOf(id)), run);
    }
}
