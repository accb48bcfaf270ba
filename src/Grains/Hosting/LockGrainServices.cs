using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using System.Text;
using LockActors.Actors;
using LockActors.Actors.Monitoring;
using LockActors.Contracts;
using LockActors.Monitoring;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace LockActors.Grains;

/// <summary>The services that all lock grains of a silo share.</summary>
internal sealed class LockGrainServices : IDisposable
{
    /// <summary>How long a migration waits for the check of its targets. A silent silo is found sooner.</summary>
    private static readonly TimeSpan TargetCheckTimeout = TimeSpan.FromSeconds(2);

    private readonly IClusterMembershipService _membership;
    private readonly IClusterManifestProvider? _manifests;
    private readonly IGrainFactory? _grains;
    private readonly ILocalSiloDetails _silo;
    private readonly MembershipWatch? _watch;
    private readonly StoreMismatches? _mismatches;
    private readonly SiloPauseGuard? _pauses;
    private readonly Lazy<ReleaseLookup?> _releases;
    private readonly Lazy<PeerSilos?> _peers;
    private readonly RecentlyCountedIds<(Guid Request, long AskedAt)> _refusedTries = new();

    public LockGrainServices(
        IOptions<LockGrainOptions> options,
        IOptions<ClusterOptions> cluster,
        IGrainRuntime runtime,
        IClusterMembershipService membership,
        ILocalSiloDetails silo,
        IServiceProvider services,
        [FromKeyedServices(TimeProviderNames.Grains)] TimeProvider time)
    {
        Runtime = runtime;
        _membership = membership;
        _manifests = services.GetService<IClusterManifestProvider>();
        _grains = services.GetService<IGrainFactory>();
        _silo = silo;
        _watch = services.GetService<MembershipWatch>();
        _mismatches = services.GetService<StoreMismatches>();
        var logs = services.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance;
        Log = logs.CreateLogger("LockActors.Grains");
        JoinedListWarning.Write(Log, nameof(LockGrainOptions.KeyFamilies), options.Value.KeyFamilies);
        JoinedListWarning.Write(Log, nameof(LockGrainOptions.LongHeld), options.Value.LongHeld);
        var audit = logs.CreateLogger(LockAudit.Category);
        var monitor = new ProcessMonitor(time, silo.SiloAddress.ToParsableString(), audit)
        {
            Metrics = ActorMetrics.Of(services.GetService<IMeterFactory>()),
            LongWaits = new(audit, options.Value.LongWaitThreshold),
            Contention = { Listed = new(options.Value.KeyFamilies) },
            KeyFamilyTags = options.Value.TagMetricsWithKeyFamily ? new() : null,
            ShortestSafeTtl = options.Value.Store.IsDurable
                ? new[] { new CrashRecoveryTime(services).ShortestSafeTtl, options.Value.Limits.MaxTtl }.Min()
                : TimeSpan.Zero,
        };
        monitor.Contention.Tenants.Add(services.GetService<TenantPrefixes>()?.All ?? []);
        var pauses = services.GetService<SiloPauseGuard>();
        _pauses = options.Value.Store.IsDurable ? pauses : null;
        IsResuming = () => pauses?.IsResuming() == true;
        var hasStandbys = options.Value.Store.IsDurable && StandbyOptions.AreEnabled(services);
        RenewalAddress = hasStandbys ? silo.SiloAddress.ToParsableString() : null;
        Table = new ActorTable(options.Value.Limits, options.Value.Store, options.Value.IdleAfter, time, monitor)
        {
            GrantGuard = options.Value.Store.IsDurable ? pauses : _watch,
            IsResuming = hasStandbys && pauses is not null ? () => pauses.IsResuming() && OtherSilos().Count > 0 : null,
            LongHeld = options.Value.LongHeld,
            MaxRecurringKeys = options.Value.MaxRecurringKeys,
            RecordsHolders = options.Value.Store.CanRecordHolders(),
            Service = BitConverter.ToUInt32(SHA256.HashData(Encoding.UTF8.GetBytes(
                $"{cluster.Value.ServiceId}\n{cluster.Value.ClusterId}"))),
        };
        Migrations = new(Table.RecordsHolders, time);
        _releases = new(services.GetService<ReleaseLookup>);
        _peers = new(services.GetService<PeerSilos>);
    }

    public MigrationBudget Migrations { get; }

    /// <summary>The lock actors of this silo.</summary>
    public ActorTable Table { get; }

    /// <summary>Null if the store has no grace period, or the silo has not started.</summary>
    public RestoreCoordinator? Restores => Table.Coordinator as RestoreCoordinator;

    /// <summary>The <see cref="AcquireCall.Ask"/> of the latest calls that a standby has served. After a pause, such a
    /// call can arrive later than the call that detaches it.</summary>
    public RecentlyCountedIds<long> ServedElsewhere { get; } = new();

    /// <summary>The <see cref="AcquireCall.Ask"/> of the latest calls whose callers have disconnected. That report can
    /// arrive before its call.</summary>
    public RecentlyCountedIds<long> Disconnected { get; } = new();

    /// <inheritdoc cref="RenewResult.Silo"/>
    public string? RenewalAddress => field is not null && _membership.CurrentSnapshot.Members.Count > 1 ? field : null;

    /// <summary>Null if no standby can have served a release.</summary>
    public ReleaseLookup? Releases => RenewalAddress is null ? null : _releases.Value;

    /// <summary>Whether another silo may serve the keys of this one.</summary>
    public bool SharesKeys => Table.Store.IsDurable && _membership.CurrentSnapshot.Members.Count > 1;

    /// <summary>Tells whether this silo has just resumed from a pause.</summary>
    public Func<bool> IsResuming { get; init; }

    public TimeProvider Time => Table.Time;

    public IGrainRuntime Runtime { get; }

    public ILogger Log { get; }

    /// <summary>Standbys use it outside any grain, where the runtime refuses to provide its grain factory.</summary>
    public LockGrains Locks => field ??= new LockGrains(_grains ?? Runtime.GrainFactory);

    /// <inheritdoc cref="MembershipWatch.IsSuperseded"/>
    public bool IsSuperseded => _watch is { IsSuperseded: true };

    public ClusterFeatures? Features => _manifests is null ? null : ClusterFeatures.Of(_manifests.Current);

    /// <summary>Describes the arrival of an acquire, or returns null if its lateness does not matter. At a silo that is
    /// alone, it matters only if the caller may be gone, so a wrong clock costs other calls nothing.</summary>
    public CallArrival? ArrivalOf(AcquireCall call) =>
        SharesKeys || MayBeGone(call) ? new(Time.UnixMicroseconds(), FollowsPause: IsResuming()) : null;

    /// <summary>Records the refusal of a try-acquire, which the engine does not remember because its caller may try
    /// again with the same id.</summary>
    public void OnRefused(AcquireCall call)
    {
        if (call.FirstAskedAt != 0 && !SharesKeys)
        {
            _refusedTries.TryAdd((call.RequestId, call.FirstAskedAt));
        }
    }

    /// <summary>Whether this silo is still a member of the cluster. False if it has resumed after it was declared dead,
    /// and is about to exit.</summary>
    public Task<bool> IsMemberAsync() => _pauses?.MayGrantAsync() ?? Task.FromResult(true);

    /// <summary>Reads the findings about the lease store, the other silos and the membership table.</summary>
    public async ValueTask<IReadOnlyList<StoreFinding>?> ReadFindingsAsync(CancellationToken cancellationToken)
    {
        var findings = await Table.Store.ReadStoreFindingsAsync(cancellationToken).ConfigureAwait(false);
        findings = WithClusterFindings(findings);
        return _watch?.Finding is { } membership ? [membership, .. findings ?? []] : findings;
    }

    /// <summary>Adds to the findings of the store each silo that uses another one, and each prolonged grace period.
    /// </summary>
    public IReadOnlyList<StoreFinding>? WithClusterFindings(IReadOnlyList<StoreFinding>? findings)
    {
        StoreFinding[] ofCluster = [.. _mismatches?.Findings ?? [], .. Restores?.Findings ?? []];
        return ofCluster is [] ? findings : [.. ofCluster, .. findings ?? []];
    }

    /// <summary>The other active silos that host lock grains, to which a grain can migrate. There are none if leases
    /// are in memory.</summary>
    public IReadOnlyList<SiloAddress> OtherSilos() => Table.Store is NoLeaseStore ? [] :
        [.. _membership.CurrentSnapshot.Members.Values
            .Where(member => member.Status == SiloStatus.Active && !member.SiloAddress.Equals(_silo.SiloAddress))
            .Select(member => member.SiloAddress)
            .Where(silo => Features?.IsHost(silo) != false)];

    /// <summary>The <see cref="OtherSilos"/> to which a grain may migrate. One that is silent or cut off from the
    /// store would block the key.</summary>
    public IReadOnlyList<SiloAddress> MigrationTargets() =>
        [.. OtherSilos().Except(_peers.Value?.Health.RecentlyFailing ?? [])];

    /// <summary>Brings the <see cref="MigrationTargets"/> up to date. Otherwise a silo is known to be silent only if a
    /// caller has waited for it. All grains that ask at the same time share one check.</summary>
    public async Task CheckMigrationTargetsAsync(CancellationToken cancellationToken)
    {
        if (OtherSilos().Count > 0 && _peers.Value is { } peers)
        {
            await ((Task)peers.Health.CheckAsync()).WaitAsync(TargetCheckTimeout, peers.Time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose() => Table.Dispose();

    /// <summary>Whether a call is a late copy of a try-acquire that was refused, or has waited for a pause of this
    /// silo, in which its caller may have failed to cancel it. Over HTTP, only try-acquires count. The server notices
    /// the disconnect of a waiter, and a caller without a lock client does not ask again for a grant that has expired.
    /// </summary>
    private bool MayBeGone(AcquireCall call)
    {
        var isTry = call.Wait == TimeSpan.Zero;
        return (IsResuming() && (call.ProxyAskedAt == 0 ? IsLate(call) : isTry))
            || (isTry && IsLate(call) && _refusedTries.Contains((call.RequestId, call.FirstAskedAt)));
    }

    private bool IsLate(AcquireCall call) =>
        new CallArrival(Time.UnixMicroseconds(), FollowsPause: false).IsOverdue(call);
}
