using System.ComponentModel;
using LockActors.Chaos.Stores;
using LockActors.Cluster;
using LockActors.TestKit;
using LockActors.TestKit.Histories;

namespace LockActors.Chaos;

/// <summary>All that share one store: two silos, a client over HTTP, one over Orleans, and two processes that reach
/// Redis by themselves.</summary>
internal sealed class Fleet : IDisposable
{
    public const string Drain = "drain a silo";

    private static readonly string[] OrleansDefaults =
        ["--Silo:ProbeTimeout", "5s", "--Silo:TableRefresh", "1m", "--Silo:Directory", "local"];

    private readonly string _clusterId = $"chaos-{Guid.NewGuid():N}";

    public Fleet(Store store, RedisServer membership, Random random, Setup setup)
    {
        var isHealthy = setup == Setup.Healthy;
        AppDomain.CurrentDomain.ProcessExit += EndAll;
        var maxTtl = store.CatchesUp ? CatchingUpMasters.LongTtl : Load.Ttl;
        string[] args =
        [
            "--cluster-id", _clusterId, "--clustering", "redis", "--cluster-redis", membership.EndPoint,
            .. isHealthy ? HealthyRun.SiloArguments : ["--Limits:MaxTtl", $"{maxTtl}"],
            .. setup == Setup.Defaults ? OrleansDefaults : [],
            "--Silo:Standby", $"{setup == Setup.Defaults}",
        ];
        string[] flags = isHealthy ? [HealthyRun.Flag] : [];
        for (var i = 0; i < 2; i++)
        {
            var shortFences = i == 1;
            Silos.Add(new SupervisedSilo(i, "LockActors.Silo", args, store.OpenForSilo(shortFences)));
            if (store.Open() is [_, ..] masters)
            {
                string[] way =
                    [.. flags, "redis", $"{store.Awaited}", $"{shortFences}", $"{store.CatchesUp}", .. masters];
                Clients.Add(new($"redis{i}", random.Next(), way));
            }
        }

        Clients.Add(new("http", random.Next(), [.. flags, "http", $"{Silos[0].Http1}"]));
        Clients.Add(new("orleans", random.Next(), [.. flags, "orleans", membership.EndPoint, _clusterId]));
    }

    public List<SupervisedSilo> Silos { get; } = [];

    public List<ClientProcess> Clients { get; } = [];

    public IEnumerable<string> Errors => Silos.SelectMany(static silo => silo.Lines)
        .Where(static line => line.Contains("broke an invariant", StringComparison.Ordinal))
        .Concat(Clients.SelectMany(static client => client.Errors));

    /// <summary>Of the product alone: Orleans warns of a busy machine.</summary>
    public IEnumerable<string> Warnings => Silos.SelectMany(static silo => silo.Lines)
        .Where(static line => ServerLog.IsWarning(line) && line.Contains(": LockActors.", StringComparison.Ordinal))
        .Concat(Clients.SelectMany(static client => client.Warnings));

    public int SwitchesToStandbys =>
        Silos.Sum(static silo => silo.Lines.Count(static line => line.Contains("[7001]", StringComparison.Ordinal)));

    public Harm[] Harms =>
    [
        Harm.Of("kill a client", Clients, static one => one.Current.KillAsync(), static one => one.StartAsync()),
        Harm.Of(
            "freeze a client", Clients,
            static one => one.Current.Process.FreezeAsync(), static one => one.Current.Process.ThawAsync()),
        Harm.Of("kill a silo", Silos, static silo => silo.KillAsync(), static silo => silo.StartAsync()),
        Harm.Of(Drain, Silos, static silo => SignalAsync(silo.DrainAsync), static silo => silo.StartAsync()),
        Harm.Of(
            "freeze a silo", Silos,
            static silo => SignalAsync(silo.FreezeAsync), static silo => SignalAsync(silo.ThawAsync)),
    ];

    public async Task StartAsync()
    {
        foreach (var silo in Silos)
        {
            await silo.StartAsync();
        }

        await Task.WhenAll(Clients.Select(static client => client.StartAsync()));
    }

    public void Dispose()
    {
        AppDomain.CurrentDomain.ProcessExit -= EndAll;
        EndAll(null, EventArgs.Empty);
    }

    private static async Task SignalAsync(Func<Task> signal)
    {
        try
        {
            await signal();
        }
        catch (Exception error) when (error is Win32Exception or IOException or InvalidOperationException)
        {
            // It found just now that it was declared dead, and ended by itself.
        }
    }

    private void EndAll(object? sender, EventArgs e)
    {
        Clients.ForEach(static client => client.Dispose());
        Silos.ForEach(static silo => silo.Dispose());
    }
}
