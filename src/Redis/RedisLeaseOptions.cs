using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>How leases are kept in Redis.</summary>
public sealed record RedisLeaseOptions
{
    /// <summary>The most masters of a Redlock quorum: 15.</summary>
    public const int MaxMasters = 15;

    /// <summary>The most replicas that can be waited for: 15.</summary>
    public const int MaxReplicas = 15;

    private const int DefaultPort = 6379;

    /// <summary>One connection string of StackExchange.Redis for each master:
    /// <c>host[:port][,user=...,password=...,ssl=true]</c>, where the port is 6379 by default, and 6380 with TLS. One
    /// makes a store on one Redis; several make a Redlock quorum, of independent masters, preferably 3 or 5. Default:
    /// none; then <see cref="Connections"/> must name some.</summary>
    public IReadOnlyList<string> Masters { get; set; } = [];

    /// <summary>Masters to which the application has a connection, beside those of <see cref="Masters"/>: one for each.
    /// They are asked for once, when the store is made, and stay open when it ends. Default: none.</summary>
    /// <remarks>Leases are in its default database, where every instance of the application must look. How soon a lost
    /// connection is back is up to its own settings. What it carries besides, such as large values, delays
    /// locks.</remarks>
    public IReadOnlyList<Func<IConnectionMultiplexer>> Connections { get; set; } = [];

    /// <summary>What the names of all keys begin with. Default: <c>lock:</c>; at most 128 characters, without
    /// braces.</summary>
    public string KeyPrefix { get; set; } = "lock:";

    /// <summary>How long one Redis has for one command before its outcome counts as unknown. Default: 1 s; range: 10
    /// ms to 30 s. The first command has at least the time of a connection (<c>connectTimeout</c>, 5 s).</summary>
    public TimeSpan CommandTimeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>How long one master of a quorum has for its vote; never more than 5% of the time to live, but at least
    /// 5 ms. Default: 50 ms; range: 5 ms to 5 s.</summary>
    public TimeSpan NodeTimeout { get; set; } = TimeSpan.FromMilliseconds(50);

    /// <summary>How long a lock's highest fencing token is kept in Redis after its last grant or renewal; later tokens
    /// rely on the clocks of the silos. Default: 1 hour; range: <see cref="MaxTtl"/> to 30 days.</summary>
    public TimeSpan FenceRetention { get; set; } = TimeSpan.FromHours(1);

    /// <summary>Whether the fence of a lock that is used once ends a minute after its lease. One mark for each hash
    /// slot keeps tokens rising instead. Only when no release up to c5a0f79 uses this Redis: those know no marks.
    /// Default: false.</summary>
    public bool ShortFences { get; set; }

    /// <summary>How long the removal of a released lease is deferred, so that the next acquire replaces it in one round
    /// trip. It applies only to a key that is acquired in a loop. Such a release completes while Redis still has the
    /// lease: other processes are refused meanwhile, and for the lease's TTL if this process is killed. Default: zero;
    /// range: 0 to 1 s.</summary>
    public TimeSpan Linger { get; set; }

    /// <summary>Whether a master that started recently has a vote in a quorum. Default:
    /// <see cref="YoungMasters.Exclude"/>.</summary>
    public YoungMasters YoungMasters { get; set; }

    /// <summary>The longest time to live of a lease. A restarted master of a quorum has no vote for this long, so all
    /// instances need the same value. <c>UseRedis</c> and <see cref="RedisLocks"/> grant no longer leases; a silo needs
    /// the same <see cref="LockLimits.MaxTtl"/>. Default: 10 minutes.</summary>
    public TimeSpan MaxTtl { get; set; } = LockLimits.Default.MaxTtl;

    /// <summary>How many replicas must have a grant, a hand-off or a renewal before it counts. All that the master has:
    /// then a failover loses none, and a replica that is away stops grants and renewals. Fewer make losses rare.
    /// Default: 0, replicas are not waited for; range: 0 to <see cref="MaxReplicas"/>. For one Redis that
    /// <see cref="Masters"/> names, not for a quorum, nor for a Redis Cluster.</summary>
    public int Replicas { get; set; }

    /// <summary>How long one Redis that restarted, or a replica that took over, places no new lease, while holders put
    /// theirs back. With <see cref="MaxTtl"/>, the longest that counts, no holder can be missed. Default: 3 s; range: 0
    /// to 1 day. Each shard of a Redis Cluster has its own. There is none with <see cref="YoungMasters.Allow"/>.
    /// </summary>
    public TimeSpan GracePeriod { get; set; } = TimeSpan.FromSeconds(3);

    /// <summary>Checks these options against their ranges.</summary>
    /// <exception cref="ArgumentException">An option is out of its range; the message names it and the
    /// range.</exception>
    public void Validate()
    {
        var count = (Masters?.Count ?? 0) + (Connections?.Count ?? 0);
        if (Masters is null || Connections is null || count is 0 or > MaxMasters)
        {
            throw new ArgumentException($"Masters must be 1 to {MaxMasters} connection strings; there are {count}.");
        }

        foreach (var (at, master) in Masters.Index())
        {
            if (ConnectionStrings.ProblemOf(master ?? "") is { } problem)
            {
                var one = Masters.Count > 1 ? $", in master {at + 1} of {Masters.Count}" : "";
                throw new ArgumentException($"Masters {problem}{one}.");
            }
        }

        if (Masters.SelectMany(EndPoints).GroupBy(point => point).FirstOrDefault(same => same.Count() > 1) is { } same)
        {
            // One master with two votes would be a majority that excludes no client.
            throw new ArgumentException($"Masters names {same.Key} twice; each master must be a separate Redis.");
        }

        if (KeyPrefix is null || KeyPrefix.Length > 128 || KeyPrefix.AsSpan().IndexOfAny('{', '}') >= 0)
        {
            throw new ArgumentException(
                $"KeyPrefix is '{KeyPrefix}'; it takes at most 128 characters, without braces.");
        }

        Within(CommandTimeout, TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(30), nameof(CommandTimeout));
        Within(NodeTimeout, TimeSpan.FromMilliseconds(5), TimeSpan.FromSeconds(5), nameof(NodeTimeout));
        Within(FenceRetention, MaxTtl, TimeSpan.FromDays(30), nameof(FenceRetention));
        Within(Linger, TimeSpan.Zero, TimeSpan.FromSeconds(1), nameof(Linger));
        Within(GracePeriod, TimeSpan.Zero, TimeSpan.FromDays(1), nameof(GracePeriod));
        if (Replicas is < 0 or > MaxReplicas)
        {
            throw new ArgumentException($"Replicas must be 0 to {MaxReplicas}; it is {Replicas}.");
        }

        if (Replicas > 0 && (Masters.Count != 1 || Connections.Count > 0))
        {
            throw new ArgumentException(
                $"Replicas is {Replicas}, which needs one Redis, named by Masters: a quorum needs no replicas, and a "
                + "connection of the application cannot wait for them.");
        }
    }

    /// <summary>The limits of a service that has no other settings than these.</summary>
    internal LockLimits Limits => LockLimits.Default.WithMaxTtl(MaxTtl);

    /// <summary>How long a server that may have forgotten leases places none.</summary>
    internal TimeSpan EffectiveGracePeriod => YoungMasters == YoungMasters.Allow ? TimeSpan.Zero
        : GracePeriod < MaxTtl ? GracePeriod
        : MaxTtl;

    /// <summary>Where the connections to all masters come from.</summary>
    /// <param name="time">The clocks.</param>
    /// <param name="watchesRole">Whether a takeover must be noticed also while nothing is written. Default: no.</param>
    internal IReadOnlyList<ConnectionSource> Sources(TimeProvider time, bool watchesRole = false) =>
    [
        .. Masters.Select(master => new ConnectionSource(
            ConnectionStrings.Read(master, CommandTimeout > NodeTimeout ? CommandTimeout : NodeTimeout, watchesRole),
            time)),
        .. Connections.Select(connection => new ConnectionSource(connection(), time)),
    ];

    /// <summary>Where a connection string leads, with the port that is meant where none is named.</summary>
    private static IEnumerable<string> EndPoints(string master) => ConnectionStrings.AddressesOf(master)
        .Select(part => part.ToLowerInvariant())
        .Select(part => part.Contains(':') ? part : $"{part}:{DefaultPort}")
        .Distinct();

    private static void Within(TimeSpan value, TimeSpan lowest, TimeSpan highest, string name)
    {
        if (OptionRanges.ProblemOf(value, lowest, highest, name) is { } problem)
        {
            throw new ArgumentException(problem);
        }
    }
}
