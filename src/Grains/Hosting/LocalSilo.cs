using LockActors.Monitoring;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains;

/// <summary>The services that a silo offers to the lock clients in its own process.</summary>
internal sealed class LocalSilo(IServiceProvider services, ISiloStatusOracle status)
    : ILocalSilo, ILifecycleParticipant<ISiloLifecycle>
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly List<Task> _releases = [];
    private Task? _handOver;

    public bool LeasesOutliveProcess => Silo.Table.Store.IsDurable;

    public string? WhyNotServing => Silo.IsSuperseded ? MembershipWatch.SupersededCause : null;

    public bool IsLast => Silo.OtherSilos().Count == 0;

    public bool IsTerminating => status.CurrentStatus.IsTerminating();

    public IStoreReader? StoreReader => Silo.Table.StoreReader;

    /// <summary>Resolved lazily, because the options must be validated first.</summary>
    private LockGrainServices Silo => field ??= services.GetRequiredService<LockGrainServices>();

    public ValueTask<IReadOnlyList<StoreFinding>?> ReadFindingsAsync(CancellationToken cancellationToken) =>
        Silo.ReadFindingsAsync(cancellationToken);

    public bool Record(in LocalWait wait) => Silo.Table.Record(wait);

    public void Participate(ISiloLifecycle lifecycle)
    {
        lifecycle.Subscribe(
            nameof(LocalSilo), ServiceLifecycleStage.First, static _ => Task.CompletedTask, FinishReleasesAsync);
        lifecycle.Subscribe(
            nameof(LocalSilo),
            ServiceLifecycleStage.ApplicationServices,
            static _ => Task.CompletedTask,
            FinishHandOverAsync);
        lifecycle.Subscribe(nameof(LocalSilo), ServiceLifecycleStage.Active, ResolveAsync, BeginLeavingAsync);
    }

    public Task<ReleaseReply>? TryReleaseAtStop(LockKey key, LeaseId lease, RequestId? hold)
    {
        if (!IsTerminating || !IsLast)
        {
            return null;
        }

        lock (_gate)
        {
            var release = ReleaseAsync(key, lease, hold);
            _releases.Add(release);
            return release;
        }
    }

    /// <summary>Resolves the services early, because a release may begin after the service provider is
    /// disposed.</summary>
    private Task ResolveAsync(CancellationToken cancellationToken) => Task.FromResult(Silo);

    /// <summary>Orleans activates a grain elsewhere as soon as its silo is shutting down, even before it has migrated.
    /// </summary>
    private Task BeginLeavingAsync(CancellationToken cancellationToken)
    {
        Silo.Table.IsLeaving = Silo.OtherSilos().Count > 0;
        if (Silo.Table.IsLeaving && services.GetService<SiloComparer>() is not { WasRejected: true })
        {
            _handOver = HistoryHandOver.BeginAsync(Silo, services.GetRequiredService<IGrainFactory>());
        }

        return Task.CompletedTask;
    }

    private Task FinishHandOverAsync(CancellationToken cancellationToken) => _handOver is null
        ? Task.CompletedTask
        : WaitBrieflyAsync(
            HistoryHandOver.FinishAsync(_handOver, Silo, services.GetRequiredService<IGrainFactory>()),
            cancellationToken);

    /// <summary>Waits up to 2 s for the releases of the grains that were deactivated.</summary>
    private Task FinishReleasesAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return WaitBrieflyAsync(Task.WhenAll(_releases), cancellationToken);
        }
    }

    private async Task WaitBrieflyAsync(Task work, CancellationToken cancellationToken)
    {
        if (!work.IsCompleted)
        {
            await work.WaitAsync(LongestWait, Silo.Time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<ReleaseReply> ReleaseAsync(LockKey key, LeaseId lease, RequestId? hold)
    {
        var reply = await Silo.Table.Get(key).ReleaseAsync(lease, hold).ConfigureAwait(false);

        // The actor may have stopped with its grain meanwhile. A new one loads the lease from the store.
        return reply.Outcome == ReleaseOutcome.Unavailable
            ? await Silo.Table.Get(key).ReleaseAsync(lease, hold).ConfigureAwait(false)
            : reply;
    }
}
