using System.ComponentModel.DataAnnotations;
using LockActors.Redis;

namespace LockActors.Silo.Settings;

/// <summary>The settings of the lease store.</summary>
internal sealed record StoreSettings : IValidatableObject
{
    /// <summary>The most masters that may be named: 15.</summary>
    public const int MaxMasters = 15;

    /// <summary>What kind of store. Default: in memory, or in Redis when <see cref="Masters"/> names any.</summary>
    public LeaseStoreKind? Kind { get; init; }

    /// <summary>The Redis masters, as connection strings that begin with <c>HOST:PORT</c>; when there are none, the
    /// server starts its own. Default: none.</summary>
    [Redact]
    [HostAndPort(ErrorMessage = "HOST:PORT, or several separated by commas")]
    public IReadOnlyList<string> Masters { get; init; } = [];

    /// <summary>The connection string of Npgsql for <see cref="LeaseStoreKind.Postgres"/>. Default: none.</summary>
    [Redact]
    public string Postgres { get; init; } = "";

    /// <summary>The file of <see cref="LeaseStoreKind.File"/>, which is the store if no other one is named. Default:
    /// <c>locks.db</c>.</summary>
    public string Path { get; init; } = "";

    /// <summary>When a recently restarted Redlock master votes again. Default: exclude.</summary>
    public RestartedMasterPolicy YoungMasters { get; init; }

    /// <summary>The prefix of all Redis keys. Default: the store's own.</summary>
    public string? KeyPrefix { get; init; }

    /// <summary>The timeout of one Redis command or PostgreSQL call. Default: the store's own; range: 10 ms to 30
    /// s.</summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:00:30")]
    public TimeSpan? CommandTimeout { get; init; }

    /// <summary>The timeout of one quorum master's vote. Default: the store's own; range: 5 ms to 5 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00.005", "00:00:05")]
    public TimeSpan? NodeTimeout { get; init; }

    /// <summary>How long a lock's highest fencing token is kept in Redis. Default: the store's own; range: 10 ms to 30
    /// days.</summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "30.00:00:00")]
    public TimeSpan? FenceRetention { get; init; }

    /// <summary>Whether the fencing counter of a lock that is used once expires a minute after its lease. Default:
    /// false.</summary>
    public bool ShortFences { get; init; }

    /// <summary>Whether a Redis that may evict keys grants no lock. Default: false.</summary>
    public bool RequireNoEviction { get; init; }

    /// <summary>Obsolete. It is accepted and ignored. Range: 0 to 1 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:00:01")]
    [Obsolete("A released lease is removed at once; leave it out.")]
    public TimeSpan? Linger { get; init; }

    /// <summary>How many replicas of a single Redis must acknowledge a grant or renewal. Default: 0; range: 0 to
    /// 15.</summary>
    [Range(0, RedisLeaseOptions.MaxReplicas)]
    public int Replicas { get; init; }

    /// <summary>How long no new lease is granted after a single Redis restarts or fails over. Default: the store's own;
    /// range: 0 to 1 day.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00")]
    public TimeSpan? GracePeriod { get; init; }

    public LeaseStoreKind EffectiveKind => Kind ?? Masters.Count switch
    {
        0 when Postgres.Length > 0 => LeaseStoreKind.Postgres,
        0 => Path.Length > 0 ? LeaseStoreKind.File : LeaseStoreKind.None,
        1 => LeaseStoreKind.Redis,
        _ => LeaseStoreKind.Redlock,
    };

    public RedisLeaseOptions ToRedisOptions(LockLimits limits)
    {
        var usual = new RedisLeaseOptions();
        var retention = usual.FenceRetention > limits.MaxTtl ? usual.FenceRetention : limits.MaxTtl;
        return usual with
        {
            Masters = Masters,
            YoungMasters = YoungMasters switch
            {
                RestartedMasterPolicy.Allow => Redis.YoungMasters.Allow,
                RestartedMasterPolicy.CatchUp => Redis.YoungMasters.CatchUp,
                _ => Redis.YoungMasters.Exclude,
            },
            KeyPrefix = KeyPrefix ?? usual.KeyPrefix,
            CommandTimeout = CommandTimeout ?? usual.CommandTimeout,
            NodeTimeout = NodeTimeout ?? usual.NodeTimeout,
            FenceRetention = FenceRetention ?? retention,
            ShortFences = ShortFences,
            RequireNoEviction = RequireNoEviction,
            Replicas = Replicas,
            GracePeriod = GracePeriod ?? usual.GracePeriod,
            MaxTtl = limits.MaxTtl,
        };
    }

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        var reason = (EffectiveKind, Masters.Count) switch
        {
            (LeaseStoreKind.None, > 0) => "is none, which takes no Redis master",
            (LeaseStoreKind.File, > 0) => "is file, which takes no Redis master",
            (LeaseStoreKind.Postgres, > 0) => "is postgres, which takes no Redis master",
            (LeaseStoreKind.Postgres, _) when Postgres.Length == 0 =>
                "is postgres, which needs Store:Postgres (--postgres 'Host=...;Database=...;Username=...')",
            (LeaseStoreKind.Redis, > 1) =>
                $"is redis, which takes one master, not {Masters.Count}; redlock takes 3 to {MaxMasters}",
            (LeaseStoreKind.Redlock, 1 or 2 or > MaxMasters) =>
                $"asks for redlock, which takes 3 to {MaxMasters} masters, not {Masters.Count}",
            _ => null,
        };
        if (reason is not null)
        {
            yield return new(reason, [Kind is null ? nameof(Masters) : nameof(Kind)]);
        }

        if (Replicas > 0 && (EffectiveKind != LeaseStoreKind.Redis || Masters.Count != 1))
        {
            yield return new("is for one Redis that Store:Masters names (--redis HOST:PORT)", [nameof(Replicas)]);
        }

        if (GracePeriod is not null && EffectiveKind != LeaseStoreKind.Redis)
        {
            yield return new("is for Store:Kind redis", [nameof(GracePeriod)]);
        }

        if (Postgres.Length > 0 && EffectiveKind != LeaseStoreKind.Postgres)
        {
            yield return new("is for Store:Kind postgres", [nameof(Postgres)]);
        }
        else if (Postgres.Length > 0 && PostgresConnectionString.ProblemOf(Postgres) is { } problem)
        {
            yield return new(problem, [nameof(Postgres)]);
        }
    }
}
