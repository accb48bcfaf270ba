namespace LockActors.Client;

/// <summary>Options for a lock client.</summary>
public sealed class LockClientOptions
{
    internal static readonly TimeSpan DefaultHandoffTime = TimeSpan.FromMilliseconds(20);

    private readonly HolderName _processName = HolderName.OfProcess();
    private HolderName? _holder;

    /// <summary>The default acquire options, for anything that a call does not set. Default: the defaults of
    /// <see cref="AcquireOptions"/>.</summary>
    public AcquireOptions Acquire { get; set; } = new();

    /// <summary>The display name of this client, for calls that do not set one. Default:
    /// <see cref="HolderName.OfProcess"/>, for example <c>billing@node-7/4242-1f3a</c>; for a call that a grain makes
    /// over Orleans, the grain's id.</summary>
    public HolderName Holder
    {
        get => _holder ?? _processName;
        set => _holder = value == _processName ? default(HolderName?) : value;
    }

    /// <summary>How long a release, or disposing a handle, waits for the lock to be free. After that time the release
    /// is repeated in the background until the lease expires. Default: 5 s; range: 100 ms to 1 minute.</summary>
    public TimeSpan CleanupTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>The maximum number of batches of renewals in flight. A batch that has had no reply for 50 ms no longer
    /// counts. Default: 64; range: 1 to 1,024.</summary>
    public int MaxConcurrentRenewals { get; set; } = 64;

    /// <summary>How many times a lease may be handed off between waiters of this client before it is released to the
    /// lock service. Default: 16; range: 0 to 63. With 0, every waiter queues at the service, in strict order of
    /// arrival.</summary>
    public int MaxLocalHandoffs { get; set; } = 16;

    /// <summary>For how long after its grant a lease may be handed off to the next waiter of this client. A waiter in
    /// another process is delayed by at most this time and one more hold. Default: null, which means 20 ms; range: 0 to
    /// 1 hour.</summary>
    public TimeSpan? LocalHandoffTime { get; set; }

    /// <summary>Whether the application has set <see cref="Holder"/>.</summary>
    internal bool IsHolderSet => _holder is not null;

    /// <summary>Validates that each option is within its allowed range.</summary>
    /// <exception cref="ArgumentException">An option is out of range; the message states the value and the
    /// range.</exception>
    public void Validate()
    {
        ArgumentNullException.ThrowIfNull(Acquire);
        OptionRanges.Require(
            Acquire.Ttl, LockLimits.LowestTtl, LockLimits.HighestTtl, $"{nameof(Acquire)}.{nameof(Acquire.Ttl)}");
        if (Acquire.FindViolation() is { } violation)
        {
            throw new ArgumentException($"{nameof(Acquire)}.{violation.Message}");
        }

        OptionRanges.Require(
            CleanupTimeout, TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(1), nameof(CleanupTimeout));
        OptionRanges.Require(MaxConcurrentRenewals, 1, 1024, nameof(MaxConcurrentRenewals));
        OptionRanges.Require(MaxLocalHandoffs, 0, 63, nameof(MaxLocalHandoffs));
        OptionRanges.Require(
            LocalHandoffTime ?? TimeSpan.Zero, TimeSpan.Zero, TimeSpan.FromHours(1), nameof(LocalHandoffTime));
    }
}
