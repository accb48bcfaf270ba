using Microsoft.Extensions.Logging;

namespace LockActors.Client;

/// <summary>What the leases of one client share.</summary>
internal sealed class ClientRuntime : IDisposable
{
    private readonly CancellationTokenSource _closing = new();

    public ClientRuntime(ILockService service, LockClientOptions options, TimeProvider time, ILogger log)
    {
        HandoffTime = options.LocalHandoffTime ?? LockClientOptions.DefaultHandoffTime;
        MaxHandoffs = options.MaxLocalHandoffs;
        Service = service;
        Time = time;
        Log = log;
        BestEffortRetry = new BestEffortRetry(time, options.CleanupTimeout);
        Throttle = new RenewalThrottle(options.MaxConcurrentRenewals, time);
        Batch = new RenewalBatch(this);
        Keeper = new LeaseCache(service, log.BackgroundWorkFailed);
        LongestIdle = service is ISharesLeaseStore ? CachedLease.LongestIdleInSharedStore : CachedLease.Longest;
        Watch = new DeadlineTimer<HeldLease>(
            time,
            static (lease, due) => lease.OnDue(due),
            log.BackgroundWorkFailed,
            Batch.Send);
    }

    public ILockService Service { get; }

    public TimeProvider Time { get; }

    public ILogger Log { get; }

    public BestEffortRetry BestEffortRetry { get; }

    public RenewalThrottle Throttle { get; }

    public RenewalBatch Batch { get; }

    public DeadlineTimer<HeldLease> Watch { get; }

    /// <summary>How long a deadlock must stand at least before a wait is given up for it.</summary>
    public TimeSpan DeadlockPatience { get; set; } = TimeSpan.FromMilliseconds(750);

    public LeaseCache Keeper { get; }

    /// <summary>The most of <see cref="AcquireOptions.KeepIdle"/> that counts.</summary>
    public TimeSpan LongestIdle { get; }

    /// <summary>How often a lease is passed on here while other clients may wait for it.</summary>
    public int MaxHandoffs { get; }

    /// <summary>For how long after its grant a lease is handed off locally.</summary>
    public TimeSpan HandoffTime { get; }

    /// <summary>Cancelled when the client is disposed of.</summary>
    public CancellationToken Closing => _closing.Token;

    public bool IsClosed => _closing.IsCancellationRequested;

    /// <summary>Nothing is renewed any more. The leases that are still held are watched over until they are lost, for
    /// their holders must be told.</summary>
    public void Dispose() => _ = _closing.CancelAsync();
}
