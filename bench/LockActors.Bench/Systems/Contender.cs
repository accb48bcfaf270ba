using LockActors.Bench.Processes;
using LockActors.TestKit;

namespace LockActors.Bench.Systems;

/// <summary>One of the systems that are measured beside each other.</summary>
/// <param name="Name">How tables and progress messages name it.</param>
/// <param name="Kind">What takes the locks.</param>
internal sealed record Contender(string Name, Kind Kind)
{
    public static readonly Contender DistributedLock = new("DistributedLock.Redis", Kind.DistributedLock);
    public static readonly Contender RedLockNet = new("RedLock.net", Kind.RedLockNet);
    public static readonly Contender InProcess = new("LockActors", Kind.InProcess);
    public static readonly Contender CoHosted = new("LockActors, silo in the same process", Kind.CoHosted);
    public static readonly Contender Grains = new("LockActors", Kind.Grains);
    public static readonly Contender GrainsWithDistributedLock =
        new("DistributedLock.Redis", Kind.GrainsWithDistributedLock);
    public static readonly Contender MinimalGrain = new("minimal grain", Kind.GrainsWithMinimalGrain);
    public static readonly Contender Orleans = new("Orleans client", Kind.Orleans) { Silos = 1 };
    public static readonly Contender Http = new("HTTP", Kind.Http) { Silos = 1 };
    public static readonly Contender Etcd = new("etcd", Kind.Etcd) { Shards = 0 };

    /// <summary>The release of its clients and servers. Default: null, the working tree.</summary>
    public Release? Release { get; init; }

    public Reuse Reuse { get; init; }

    /// <summary>How many processes of the LockActors server it needs.</summary>
    public int Silos { get; init; }

    /// <summary>How many Redis servers store its leases. More than one form a Redis Cluster.</summary>
    public int Shards { get; init; } = 1;

    /// <summary>Whether it uses Redlock on three masters.</summary>
    public bool UsesRedlock { get; init; }

    /// <summary>How its single Redis is started. Default: without further options.</summary>
    public RedisServerOptions? Redis { get; init; }

    /// <summary>How long the replies of Redis are delayed. Default: not at all.</summary>
    public TimeSpan RedisDelay { get; init; }
}
