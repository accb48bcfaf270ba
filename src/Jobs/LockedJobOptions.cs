using LockActors.Client;
using Microsoft.Extensions.Configuration;

namespace LockActors.Jobs;

/// <summary>Options for a scheduled job. Use the same options on all instances.</summary>
public sealed record LockedJobOptions
{
    private static readonly TimeSpan LeastMinHold = TimeSpan.FromSeconds(1);

    /// <summary>Whether the job runs on its schedule. <see cref="ILockedJobRunner"/> can start it either way. Default:
    /// true.</summary>
    public bool Enabled { get; init; } = true;

    /// <summary>The time zone in which a cron expression is evaluated. Default: UTC, which is the same on all
    /// machines.</summary>
    [ConfigurationKeyName("TimeZoneInfo")]
    public TimeZoneInfo TimeZone { get; init; } = TimeZoneInfo.Utc;

    /// <summary>The id of <see cref="TimeZone"/>, such as <c>Europe/Berlin</c>. In configuration it is called
    /// <c>TimeZone</c>.</summary>
    /// <exception cref="ArgumentException">This system has no such zone.</exception>
    [ConfigurationKeyName(nameof(TimeZone))]
    public string TimeZoneId
    {
        get => TimeZone.Id;
        init
        {
            if (value == TimeZone.Id)
            {
                return;
            }

            TimeZone = TimeZoneInfo.TryFindSystemTimeZoneById(value, out var zone)
                ? zone
                : throw new ArgumentException(
                    $"TimeZone is '{DisplayText.Name(value)}', which this system does not know. Use an "
                    + "id like Europe/Berlin.");
        }
    }

    /// <summary>How late a run may start, for example after an outage or a restart. An occurrence that is later than
    /// this is reported as missed. Default: null, half of <see cref="MinHold"/>; range: 1 s to half of
    /// <see cref="LockLimits.MaxTtl"/>, and at most half of <see cref="MinHold"/> if that is set.</summary>
    public TimeSpan? MisfireThreshold { get; init; }

    /// <summary>How long an occurrence stays claimed by the instance that runs it. The tolerated clock skew is this
    /// time minus <see cref="MisfireThreshold"/>. Default: null, which means the time until the next occurrence,
    /// clamped to between 30 s and 10 minutes, halved until the lock service allows it, and at least twice
    /// <see cref="MisfireThreshold"/>. Range: 1 s to <see cref="LockLimits.MaxTtl"/>.</summary>
    public TimeSpan? MinHold { get; init; }

    /// <summary>The maximum time for which a run's lock is renewed; the run is cancelled when its lease expires.
    /// Default: null, the client's setting; range: more than zero, or <see cref="Timeout.InfiniteTimeSpan"/>.</summary>
    public TimeSpan? MaxHold { get; init; }

    /// <summary>Whether another instance runs an occurrence again, within <see cref="MisfireThreshold"/>, when its run
    /// was cancelled by a shutdown or a lost lock, or its process died. The job must then be safe to repeat. Default:
    /// false, an occurrence runs at most once.</summary>
    public bool RerunIfInterrupted { get; init; }

    /// <summary>The name of the job in logs, metrics and health checks. Default: null, the class name; for further jobs
    /// of the same class, <c>Class:key</c>.</summary>
    public string? Name { get; init; }

    /// <summary>The name of the named lock client to use. Default: null, the default client.</summary>
    public string? Client { get; init; }

    /// <summary>The shortest claim that these options allow.</summary>
    internal TimeSpan ShortestHold => MinHold ?? (2 * MisfireThreshold) ?? LeastMinHold;

    internal void Validate()
    {
        ArgumentNullException.ThrowIfNull(TimeZone);
        if (Name is not null)
        {
            ArgumentException.ThrowIfNullOrWhiteSpace(Name);
        }

        OptionRanges.Require(MinHold ?? LeastMinHold, LeastMinHold, LockLimits.HighestTtl, nameof(MinHold));
        if (MisfireThreshold is { } threshold)
        {
            OptionRanges.Require(threshold, LeastMinHold, LockLimits.HighestTtl / 2, nameof(MisfireThreshold));
            OptionRanges.Require(ShortestHold, 2 * threshold, LockLimits.HighestTtl, nameof(MinHold));
        }

        if (new AcquireOptions { MaxHold = MaxHold }.FindViolation() is { } violation)
        {
            throw new ArgumentException(violation.Message);
        }
    }
}
