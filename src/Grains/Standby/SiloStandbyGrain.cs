using System.Text.Json;
using LockActors.Contracts;
using LockActors.Monitoring;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains;

/// <summary>The routing, standby and restore service of a silo. It also stands in for its renewal, index and monitor
/// grains, which cannot be found while a part of the grain directory is silent. Unlike a renewal grain, it can be
/// called on a chosen silo, so it also takes the renewals of that silo's locks.</summary>
internal abstract class SiloStandbyGrain(
    IGrainContext context,
    LockGrainServices silo,
    StandbyActors actors,
    PeerSilos peers,
    CallRelay relay,
    StoreReach store)
    : IGrainBase, ISiloStandbyGrain, ISiloRouterGrain, ISiloRestoreGrain, ILockRenewalGrain, ILockIndexGrain,
        ILockMonitorGrain, IStandIn, IDisposable
{
    private readonly IdleDeactivator _deactivator = new(context);

    public IGrainContext GrainContext => context;

    private ILocalSiloDetails Details => context.ActivationServices.GetRequiredService<ILocalSiloDetails>();

    private LockRenewalGrain Renewals => field ??= new(context, silo) { Standby = actors };

    private LockIndexGrain Index => field ??= new(context, Details, silo);

    private LockMonitorGrain Monitor => field ??= new(context, Details, silo);

    /// <summary>Whether this activation is on the silo that its key names. Orleans ignores a placement hint for a silo
    /// that is not active, and another silo then gets the call.</summary>
    private bool IsOnSiloOfKey => context.GrainId.Key.ToString() == peers.Self.ToParsableString();

    /// <summary>This silo's coordinator of restores; null if the store has no grace period.</summary>
    private RestoreCoordinator? Restores => IsOnSiloOfKey
        ? silo.Restores
        : throw new SiloUnavailableException("The call has reached another silo than the one that it names.");

    public object CreateOriginal(IGrainContext original) => original.GrainId.Type.ToString() switch
    {
        LockGrainTypes.Renewal => new LockRenewalGrain(original, silo),
        LockGrainTypes.Index => new LockIndexGrain(original, Details, silo),
        LockGrainTypes.Monitor => new LockMonitorGrain(original, Details, silo),
        _ => this,
    };

    public Task ServeAsync(Func<Task> invoke)
    {
        _deactivator.OnCall();
        return invoke();
    }

    public void Dispose() => _deactivator.Dispose();

    public Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) =>
        Monitor.OnDeactivateAsync(reason, cancellationToken);

    public async Task<bool> PingAsync(bool wasSilent)
    {
        if (!await silo.IsMemberAsync())
        {
            throw new SiloUnavailableException("The silo was declared dead during a pause.");
        }

        if (wasSilent)
        {
            silo.Table.OnSilenceEnded();
        }

        return actors.Admission.MayServe;
    }

    public async Task<ClusterSurvey> SurveyAsync() => await peers.Health.CheckAsync() with
    {
        WhyNoStandbys = actors.Admission.WhyNotInCluster,
        CanRelay = peers.Features.CanRelay && relay.IsSupported,
    };

    public async Task<SiloAddress[]?> FindSilentSilosAsync() =>
        peers.WithoutStandbys is null && await SurveyAsync() is { WhyNoStandbys: null } survey
            ? [.. survey.Silent, .. survey.CutOff]
            : null;

    public Task<object?> RelayAsync(RelayedCall call) => relay.RelayAsync(call);

    public Task<bool> ReachesStoreAsync(bool mustRead) => store.CheckAsync(mustRead);

    public async Task<LeaseSighting?> FindTestLeaseAsync(string key, Guid leaseId) =>
        key.StartsWith(LockKey.SiloProbePrefix, StringComparison.Ordinal) && IsOnSiloOfKey
            ? await SharedStoreProbe.FindAsync(silo.Table.Store, LockKey.Parse(key), LeaseId.FromBits(leaseId))
            : null;

    public Task TakeReportAsync(LeaseReport report)
    {
        Restores?.TakeReport(report);
        return Task.CompletedTask;
    }

    public async Task<LeaseReport?> ReportIfRestoredAsync(string serverId) =>
        Restores is { } restores ? await restores.ReportIfRestoredAsync(serverId) : new(peers.Self);

    public async Task<HandOverClaim[]> ClaimAsync(HandedOverLease[] leases) =>
        Restores is { } restores ? await restores.HandOvers.ClaimAsync(leases) : new HandOverClaim[leases.Length];

    public Task<SiloAddress[]> LocateAsync(string[] keys) => new KeyLocator(silo, peers, actors).LocateAsync(keys);

    public Task<byte[]> RankActorsAsync(string[] keys) => Task.FromResult(Array.ConvertAll(keys, actors.RankOf));

    public Task ApplyEndingsAsync(LeaseEnding[] endings) => Task.WhenAll(endings.Select(actors.ApplyAsync));

    public Task<ReleaseResult?> LookUpReleaseAsync(LeaseEnding release) =>
        ReleaseLookup.AnswerAsync(silo.Table, release);

    public async Task<object> ReadMembersAsync()
    {
        var table = await context.ActivationServices.GetRequiredService<IMembershipTable>().ReadAllAsync();
        return table.Members.Select(static row => row.Item1).ToArray();
    }

    public Task<bool> TakeHistoryAsync(byte[] intervals) => Task.FromResult(HistoryHandOver.TryTake(
        silo, JsonSerializer.Deserialize(intervals, MonitorJson.Default.HistoryIntervalArray)!));

    public async ValueTask<RenewResult[]> RenewManyAsync(RenewCall[] calls)
    {
        if (!Array.Exists(calls, static call => call.IsForStandby))
        {
            return await Renewals.RenewManyAsync(calls);
        }

        actors.Admission.RequireServing();
        var results = await Renewals.RenewManyAsync(calls);
        actors.Admission.RequireServing();
        return results;
    }

    public ValueTask<LockPageView?> ListAsync(string prefix, string after, int limit) =>
        Index.ListAsync(prefix, after, limit);

    public ValueTask<LockPageView?> QueryAsync(LockQueryView query) => Index.QueryAsync(query);

    public ValueTask<byte[]?> OverviewAsync() => Monitor.OverviewAsync();

    public ValueTask<byte[]?> DescribeAsync(bool withMasters) => Monitor.DescribeAsync(withMasters);

    public ValueTask<SiloEvents?> EventsAsync(long? after) => Monitor.EventsAsync(after);
}
