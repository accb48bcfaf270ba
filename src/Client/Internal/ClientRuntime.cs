using System.Diagnostics.Metrics;
using LockActors.Monitoring;
using Microsoft.Extensions.Logging;

namespace LockActors.Client;

/// <summary>The services and settings that all leases of one client share.</summary>
internal sealed class ClientRuntime : IDisposable
{
    private readonly CancellationTokenSource _closing = new();

    /// <summary>This client's own reporter, for a lock service in this process, which has none.</summary>
    private readonly WaitReporter? _ownReporter;

    public ClientRuntime(
        ILockService service, LockClientOptions options, TimeProvider time, ILogger log, IMeterFactory? meters)
    {
        HandoffTime = options.LocalHandoffTime ?? LockClientOptions.DefaultHandoffTime;
        MaxHandoffs = options.MaxLocalHandoffs;
        Service = service;
        Time = time;
        Log = log;
        Instruments = ClientInstruments.Of(meters);
        BestEffortRetry = new BestEffortRetry(time, options.CleanupTimeout);
        Throttle = new RenewalThrottle(options.MaxConcurrentRenewals, time);
        ActivationEnds = new ActivationEndLog(log, time);
        Shutdown = new TransportShutdown(service.Find<IStopsWithHost>(), time, log);
        DefaultTtl = new DefaultTtl(service);
        Batch = new RenewalBatch(this);
        UnansweredReleases = new UnansweredReleases(this);
        Reporting = new ReportingClient(options.Holder, time);
        Reporter = service.Find<IHasWaitReporter>()?.Reporter;
        if (Reporter is null && service.Find<ICallerSummaryRecorder>() is { } recorder)
        {
            Reporter = _ownReporter = new(WaitReport.EachTo(recorder), time);
        }

        Expiries = new ExpiryBatch(log.BackgroundWorkFailed);
        Cache = new LeaseCache(service, Instruments, log.BackgroundWorkFailed);
        LongestIdle = service.Find<IStoreBackedLockService>() is not null
            ? CachedLease.LongestIdleInSharedStore
            : CachedLease.Longest;
        Timer = new DeadlineTimer<HeldLease>(
            time,
            static (lease, due) => lease.OnDue(due),
            log.BackgroundWorkFailed,
            () =>
            {
                BackgroundWork.Guard(Expiries.Signal, log.BackgroundWorkFailed);
                Batch.Send();
            });
    }

    public ILockService Service { get; }

    public TimeProvider Time { get; }

    public ILogger Log { get; }

    public ClientInstruments Instruments { get; }

    public BestEffortRetry BestEffortRetry { get; }

    public RenewalThrottle Throttle { get; }

    public ActivationEndLog ActivationEnds { get; }

    public TransportShutdown Shutdown { get; }

    public DefaultTtl DefaultTtl { get; }

    public RenewalBatch Batch { get; }

    public UnansweredReleases UnansweredReleases { get; }

    /// <summary>Null if the service takes no reports.</summary>
    public WaitReporter? Reporter { get; }

    public ReportingClient Reporting { get; }

    public ExpiryBatch Expiries { get; }

    public DeadlineTimer<HeldLease> Timer { get; }

    public DeadlockDetectionTime DeadlockTime { get; } = new();

    public LeaseCache Cache { get; }

    /// <summary>The cap on <see cref="AcquireOptions.KeepIdle"/>.</summary>
    public TimeSpan LongestIdle { get; }

    /// <summary>The maximum number of local hand-offs of a lease while other clients may be waiting.</summary>
    public int MaxHandoffs { get; }

    /// <summary>For how long after its grant a lease is handed off locally.</summary>
    public TimeSpan HandoffTime { get; }

    /// <summary>Cancelled when the client is disposed of.</summary>
    public CancellationToken Closing => _closing.Token;

    public bool IsClosed => _closing.IsCancellationRequested;

    /// <summary>Stops all renewals. Leases that are still held stay monitored until they expire, so that their holders
    /// are notified.</summary>
    public void Dispose()
    {
        _ = _closing.CancelAsync();
        _ownReporter?.Dispose();
    }
}
