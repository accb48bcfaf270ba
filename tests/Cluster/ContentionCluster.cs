using LockActors.TestKit;

namespace LockActors.Cluster;

/// <summary>Two lock servers that also host grains of an application.</summary>
public sealed class ContentionCluster : IAsyncLifetime
{
    /// <summary>A paused silo stays a member, and a killed one until it restarts.</summary>
    private static readonly Dictionary<string, string> Settings =
        new(SilosOnRedis.Patient) { ["LOCKACTORS_SILO__PROBETIMEOUT"] = "00:00:30" };

    private int _tests;

    internal LocalCluster Cluster { get; private set; } = null!;

    /// <summary>A client of the first silo alone, which has no faults.</summary>
    internal ClusterClient Witness { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is null)
        {
            Cluster = await LocalCluster.StartAsync(
                silos: 2, maxTtl: SupervisedSilo.Patience, settings: Settings, program: "LockActors.CallerSilo");
            Witness = await Cluster.ConnectAsync(gateway: Cluster.Silos[0]);
        }
    }

    public async Task DisposeAsync() => await (Cluster?.DisposeAsync() ?? default);

    /// <summary>Returns a letter for the keys of one test. Keys that differ in a number would share a family.</summary>
    internal char NextLetter() => (char)('g' + _tests++);
}
