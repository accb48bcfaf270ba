namespace LockActors.Client.Orleans;

/// <summary>Options for <see cref="OrleansLockService"/>.</summary>
public sealed record OrleansLockOptions
{
    /// <summary>How often a waiting request polls its grain, which also serves as its heartbeat. Default: 1 s; range:
    /// 50 ms to 1 minute. Keep it well below the service's <see cref="LockLimits.LivenessWindow"/>.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The delay before a failed grain call is retried, until the wait timeout. It doubles with each
    /// further failure until it reaches 2 s, and has jitter. Default: 200 ms; range: 10 ms to 10 s.</summary>
    public TimeSpan RetryInterval { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>Validates that each option is within its allowed range.</summary>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of range; the message states the value and the
    /// range.</exception>
    public void Validate()
    {
        OptionRanges.Require(
            PollInterval, TimeSpan.FromMilliseconds(50), TimeSpan.FromMinutes(1), nameof(PollInterval));
        OptionRanges.Require(
            RetryInterval, TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(10), nameof(RetryInterval));
    }
}
