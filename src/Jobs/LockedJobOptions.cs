namespace LockActors.Jobs;

/// <summary>How a job runs. Give all instances the same options.</summary>
public sealed record LockedJobOptions
{
    internal static readonly TimeSpan LeastMinHold = TimeSpan.FromSeconds(1);

    /// <summary>The zone in which a cron expression is read. Default: UTC, which all machines agree on.</summary>
    public TimeZoneInfo TimeZone { get; init; } = TimeZoneInfo.Utc;

    /// <summary>How long a time of the schedule stays taken by the instance that runs it. Clocks may differ by half of
    /// it, and a run may begin late by the other half. Default: null, the time until the next run, from 30 s to 10
    /// minutes, and halved until the lock service allows it; range: 1 s to <see cref="LockLimits.MaxTtl"/>.</summary>
    public TimeSpan? MinHold { get; init; }

    /// <summary>How long the lock of a run is renewed at most; the run is cancelled when its lease ends. Default: null,
    /// as the client says; range: more than zero, or <see cref="Timeout.InfiniteTimeSpan"/>.</summary>
    public TimeSpan? MaxHold { get; init; }

    /// <summary>The name of the job in logs, metrics and health checks. Default: null, that of its class.</summary>
    public string? Name { get; init; }

    /// <summary>The name of the lock client, where it is one of several. Default: null, the application's one
    /// client.</summary>
    public string? Client { get; init; }
}
