using LockActors.Cluster;

namespace LockActors.Bench.Systems;

/// <summary>One of the systems that are measured beside each other.</summary>
/// <param name="Kind">What takes the locks.</param>
/// <param name="Masters">How many Redis masters keep them; 0 for none.</param>
/// <param name="Silos">How many silos a cluster has.</param>
/// <param name="Home">Where a cluster keeps its leases.</param>
internal sealed record Contender(Kind Kind, int Masters, int Silos = 0, LeaseHome Home = LeaseHome.Memory)
{
    public static readonly Contender[] Systems =
    [
        new(Kind.Spin, 1),
        new(Kind.DistributedLock, 1),
        new(Kind.RedLockNet, 1),
        new(Kind.NodeRedlock, 1),
        new(Kind.InProcess, 1),
        new(Kind.CoHosted, 1),
        new(Kind.Tcp, 1),
        new(Kind.TcpKept, 1),
        new(Kind.Http, 1),
        new(Kind.DistributedLock, 5),
        new(Kind.RedLockNet, 5),
        new(Kind.NodeRedlock, 5),
        new(Kind.InProcess, 5),
        new(Kind.CoHosted, 5),
        new(Kind.Tcp, 5),
        new(Kind.Http, 5),
        new(Kind.InProcess, 0),
        new(Kind.CoHostedEcho, 0),
        new(Kind.CoHosted, 0),
        new(Kind.TcpEcho, 0),
        new(Kind.Tcp, 0),
        new(Kind.Http, 0),
    ];

    public static readonly Contender[] Clusters =
    [
        new(Kind.Cluster, 0, Silos: 1),
        new(Kind.Cluster, 1, Silos: 1, LeaseHome.Redis),
        new(Kind.Cluster, 1, Silos: 2, LeaseHome.Redis),
        new(Kind.Cluster, 1, Silos: 3, LeaseHome.Redis),
        new(Kind.Cluster, 0, Silos: 1, LeaseHome.Postgres),
        new(Kind.Cluster, 1, Silos: 1, LeaseHome.RedisGrainStorage),
    ];

    public string Name => Kind switch
    {
        Kind.Spin => "plain spin",
        Kind.DistributedLock => "DistributedLock.Redis",
        Kind.RedLockNet => "RedLock.net",
        Kind.NodeRedlock => "npm redlock",
        Kind.InProcess => "LockActors in process",
        Kind.CoHosted => "LockActors co-hosted silo",
        Kind.Tcp => "LockActors silo over TCP",
        Kind.TcpKept => "LockActors silo over TCP, leases kept",
        Kind.Http => "LockActors silo over HTTP",
        Kind.CoHostedEcho => "two echo calls, co-hosted silo",
        Kind.TcpEcho => "two echo calls, silo over TCP",
        _ => $"{Silos} silo{(Silos == 1 ? "" : "s")}, leases in ",
    } + Place;

    public bool IsOurs => Kind is Kind.InProcess or Kind.CoHosted or Kind.Tcp or Kind.TcpKept or Kind.Http;

    /// <summary>Whether it is one of the two libraries that this project is compared with.</summary>
    public bool IsPeer => Kind is Kind.DistributedLock or Kind.RedLockNet;

    /// <summary>Whether the table of aims has it, or needs it for a ratio.</summary>
    public bool IsAim => IsPeer || (Kind, Masters) is (Kind.Spin, _) or (Kind.InProcess, > 0) or (Kind.CoHostedEcho, _)
        or (Kind.CoHosted, < 5) or (Kind.Tcp or Kind.TcpKept, > 0) or (Kind.Http, 1);

    /// <summary>Whether its memory is measured, and what it costs to renew its leases. RedLock.net blocks a thread of
    /// the pool for each renewal, so that a client with thousands of locks stands still.</summary>
    public bool IsHeld => (Kind, Masters) is (Kind.DistributedLock, 1)
        or (Kind.InProcess or Kind.Tcp, < 5);

    public bool NeedsSiloProcess => Kind is Kind.Tcp or Kind.TcpKept or Kind.Http or Kind.TcpEcho;

    private string Place => Kind == Kind.Cluster
        ? Home switch
        {
            LeaseHome.Memory => "memory",
            LeaseHome.Postgres => "PostgreSQL",
            LeaseHome.RedisGrainStorage => "grain storage on Redis",
            _ => "Redis",
        }
        : Masters switch
        {
            0 when Kind is Kind.CoHostedEcho or Kind.TcpEcho => "",
            0 => ", memory",
            1 => ", 1 master",
            _ => $", {Masters} masters",
        };
}
