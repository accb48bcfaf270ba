using LockActors.Chaos.Stores;
using LockActors.Cluster;
using LockActors.TestKit;

namespace LockActors.Chaos;

/// <summary>All that share one store: two silos, a client over HTTP, one over Orleans, and two processes that reach
/// Redis by themselves.</summary>
internal sealed class ServerFleet : Fleet
{
    private readonly List<SupervisedSilo> _silos = [];

    public ServerFleet(Store store, RedisServer membership, Random random, Setup setup)
    {
        var isHealthy = setup == Setup.Healthy;
        var maxTtl = store.CatchesUp ? CatchingUpMasters.LongTtl : Load.Ttl;
        string[] args =
        [
            "--cluster-id", ClusterId, "--clustering", "redis", "--cluster-redis", membership.EndPoint,
            .. isHealthy ? HealthyRun.SiloArguments : ["--Limits:MaxTtl", $"{maxTtl}"],
        ];
        string[] flags = isHealthy ? [HealthyRun.Flag] : [];
        for (var i = 0; i < 2; i++)
        {
            var shortFences = i == 1;
            _silos.Add(new SupervisedSilo(i, "LockActors.Silo", args, store.OpenForSilo(shortFences)));
            if (store.Open() is [_, ..] masters)
            {
                string[] way =
                    [.. flags, "redis", $"{store.Awaited}", $"{shortFences}", $"{store.CatchesUp}", .. masters];
                Clients.Add(new($"redis{i}", random.Next(), way));
            }
        }

        Clients.Add(new("http", random.Next(), [.. flags, "http", $"{_silos[0].Http1}"]));
        Clients.Add(new("orleans", random.Next(), [.. flags, "orleans", membership.EndPoint, ClusterId]));
    }

    public override Uri[] Servers => [.. _silos.Select(static silo => silo.Http1)];

    public override string[][] SiloLogs => [.. _silos.Select(static silo => silo.Lines)];

    public override Harm[] Harms =>
    [
        .. ClientHarms,
        Harm.Of("kill a silo", _silos, static silo => silo.KillAsync(), static silo => silo.StartAsync()),
        Harm.Of(Drain, _silos, static silo => SignalAsync(silo.DrainAsync), static silo => silo.StartAsync()),
        Harm.Of(
            "freeze a silo", _silos,
            static silo => SignalAsync(silo.FreezeAsync), static silo => SignalAsync(silo.ThawAsync)),
    ];

    protected override async Task StartSilosAsync()
    {
        foreach (var silo in _silos)
        {
            await silo.StartAsync();
        }
    }

    protected override void EndSilos() => _silos.ForEach(static silo => silo.Dispose());
}
