namespace LockActors.Client;

/// <summary>How a lock client works.</summary>
public sealed class LockClientOptions
{
    internal static readonly TimeSpan DefaultHandoffTime = TimeSpan.FromMilliseconds(20);

    private readonly HolderName _processName = HolderName.OfProcess();
    private HolderName? _holder;

    /// <summary>How to take a lock when the call does not say. Default: <see cref="AcquireOptions"/> as it
    /// comes.</summary>
    public AcquireOptions Acquire { get; set; } = new();

    /// <summary>The name of this client, shown to people, where a call names none. Default:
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

    /// <summary>How many renewals may be under way at once; one that is without an answer for 50 ms does not count any
    /// more. Default: 64; range: 1 to 1,024.</summary>
    public int MaxConcurrentRenewals { get; set; } = 64;

    /// <summary>How often a lease is handed off from one waiter of this client to the next before it goes back to the
    /// lock service. Default: 16; range: 0 to 63. With 0 every waiter queues at the service, in strict order of
    /// arrival.</summary>
    public int MaxLocalHandoffs { get; set; } = 16;

    /// <summary>For how long after its grant a lease may be handed off to the next waiter of this client. A waiter in
    /// another process is delayed by at most this time and one more hold. Default: null, which means 20 ms; range: 0 to
    /// 1 hour.</summary>
    public TimeSpan? LocalHandoffTime { get; set; }

    /// <summary>Whether the application has set <see cref="Holder"/>.</summary>
    internal bool IsHolderSet => _holder is not null;

    /// <summary>Checks these options against their ranges.</summary>
    /// <exception cref="ArgumentException">An option is out of its range; the message names both.</exception>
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
