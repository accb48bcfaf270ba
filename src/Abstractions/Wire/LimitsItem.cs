using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The limits of a lock service in HTTP responses. <see cref="LockLimits"/> describes each of them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LimitsItem
{
    /// <summary>The shortest TTL that a request may ask for.</summary>
    public long MinTtlMs { get; init; }

    /// <summary>The longest TTL that a request may ask for.</summary>
    public long MaxTtlMs { get; init; }

    /// <summary>How many requests may wait for one lock.</summary>
    public int MaxWaiters { get; init; }

    /// <summary>The maximum number of re-entrant holds on one lease.</summary>
    public int MaxHolds { get; init; }

    /// <summary>The maximum number of fencing tokens that one grant may reserve.</summary>
    public int MaxTokenBlock { get; init; }

    /// <summary>How long a waiter has to confirm a grant that was pushed to it.</summary>
    public long ConfirmWindowMs { get; init; }

    /// <summary>How long a disconnected waiter keeps its queue position.</summary>
    public long LivenessWindowMs { get; init; }

    /// <summary>The delay before the next grant after a lease expired without being released.</summary>
    public long LockDelayMs { get; init; }

    /// <summary>Converts limits to their HTTP representation.</summary>
    /// <param name="limits">The limits.</param>
    public static LimitsItem Of(LockLimits limits)
    {
        ArgumentNullException.ThrowIfNull(limits);
        return new LimitsItem
        {
            MinTtlMs = WireDurations.Ceiling(limits.MinTtl),
            MaxTtlMs = WireDurations.Floor(limits.MaxTtl),
            MaxWaiters = limits.MaxWaiters,
            MaxHolds = limits.MaxHolds,
            MaxTokenBlock = limits.MaxTokenBlock,
            ConfirmWindowMs = WireDurations.Floor(limits.ConfirmWindow),
            LivenessWindowMs = WireDurations.Floor(limits.LivenessWindow),
            LockDelayMs = WireDurations.Floor(limits.LockDelay),
        };
    }
}
