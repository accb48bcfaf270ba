using System.Diagnostics.Metrics;
using LockActors.Actors.Monitoring;
using LockActors.Monitoring;
using Microsoft.Extensions.Logging;

namespace LockActors.Actors;

/// <summary>Options for a <see cref="LocalLockService"/>.</summary>
public sealed record LocalLockOptions
{
    /// <summary>The limits of the service. TTLs are also limited by the store's <see cref="ILeaseStore.LongestTtl"/>.
    /// Default: <see cref="LockLimits.Default"/>.</summary>
    public LockLimits Limits { get; init => field = LockLimits.Unshared(value); } = new();

    /// <summary>The key prefixes of locks that are meant to be held for a long time, such as <c>leader/</c>. The
    /// metrics <c>lockactors.wait.longest</c> and <c>lockactors.hold.longest</c> ignore these locks, and the contention
    /// history ignores their waits. Default: none.</summary>
    public IReadOnlyList<string> LongHeld { get; init; } = [];

    /// <summary>A wait of this length is logged with its blocker, at the level Information and at most ten times a
    /// minute. Default: 5 s; range: 1 ms to 1 day.</summary>
    public TimeSpan LongWaitThreshold { get; init; } = LongWaitLog.DefaultThreshold;

    /// <summary>Whether the metrics of grants, waits, holds and failed requests have the tag <c>lock.family</c>, with
    /// up to 150 values such as <c>orders/*</c>. Default: false.</summary>
    public bool TagMetricsWithKeyFamily { get; init; }

    /// <summary>The patterns of your keys, such as <c>shop7/*</c>, in which <c>*</c> matches any text. The first one
    /// that matches a key is its family, both in the contention history and as the metric tag <c>lock.family</c>.
    /// Default: none; at most 200, of up to 100 characters.</summary>
    public IReadOnlyList<string> KeyFamilies { get; init; } = [];

    /// <summary>The store for leases. Default: the <see cref="ILeaseStore"/> that the application registered (for
    /// example with <c>AddRedisLeaseStore</c>), or memory if there is none.</summary>
    public ILeaseStore Store { get; init; } = NoLeaseStore.Instance;

    /// <summary>How long a free lock remembers the outcomes of its last requests, so that late or repeated calls get
    /// the same answer. If more than 100,000 locks become free within this time, the oldest are forgotten early.
    /// Default: 30 s; range: 1 s to 1 hour.</summary>
    public TimeSpan IdleAfter { get; init; } = LockActor.Memory;

    /// <summary>The logger for lost leases. Default: the application's logger for <see cref="LockAudit.Category"/> with
    /// dependency injection, otherwise none.</summary>
    public ILogger? Audit { get; init; }

    /// <summary>The meters of the host, if there is one.</summary>
    internal IMeterFactory? Meters { get; init; }

    /// <summary>Validates these options.</summary>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of range. The message names the option and its
    /// range.</exception>
    public void Validate()
    {
        ArgumentNullException.ThrowIfNull(Limits);
        ArgumentNullException.ThrowIfNull(Store);
        ArgumentNullException.ThrowIfNull(LongHeld);
        Limits.Validate();
        LongWaitLog.Validate(LongWaitThreshold, nameof(LongWaitThreshold));
        OptionRanges.Require(IdleAfter, TimeSpan.FromSeconds(1), TimeSpan.FromHours(1), nameof(IdleAfter));
        ListedKeyFamilies.Validate(KeyFamilies);
    }
}
