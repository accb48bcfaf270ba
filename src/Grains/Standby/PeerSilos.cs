using System.Collections.Concurrent;
using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>The other silos with lock grains, and which of them are silent. It pings them only on request.</summary>
internal sealed class PeerSilos(
    IClusterMembershipService membership,
    IClusterManifestProvider manifests,
    ILocalSiloDetails silo,
    IGrainFactory grains,
    StandbyReferences references,
    SiloComparer comparer,
    CrashedSilos crashed)
{
    /// <summary>The pause between two checks, however many callers ask.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private static readonly TimeProvider Time = TimeProvider.System;

    private readonly Lock _gate = new();
    private readonly Dictionary<SiloAddress, SilenceProbe> _probes = [];
    private readonly Dictionary<SiloAddress, StoppingSiloProbe> _stoppingProbes = [];
    private readonly ConcurrentDictionary<SiloAddress, bool> _mayServe = new();
    private Task<SiloAddress[]>? _check;
    private TimeSpan _checkedAt;
    private volatile SiloAddress[] _silent = [];

    public SiloAddress Self => silo.SiloAddress;

    public IEnumerable<SiloAddress> Active => membership.CurrentSnapshot.Members.Values
        .Where(member => member.Status == SiloStatus.Active && !member.SiloAddress.Equals(Self))
        .Select(static member => member.SiloAddress)
        .Where(other => manifests.Current.IsLockHost(other) != false);

    /// <summary>The silos on this store that are shutting down, and may still have locks.</summary>
    public IEnumerable<SiloAddress> Stopping => membership.CurrentSnapshot.Members.Values
        .Where(static member => member.Status is SiloStatus.ShuttingDown or SiloStatus.Stopping)
        .Select(static member => member.SiloAddress).Where(comparer.SharesStoreWith);

    public bool IsAnySilent => _silent.Length > 0;

    /// <summary>Whether every silo has the standby grains. Orleans ignores the placement hint for a silo whose
    /// manifest has not arrived.</summary>
    public bool CanAllBePinged => references.IsSupported && Active.All(manifests.Current.IsStandby);

    /// <summary>This silo, and the active ones that the last check did not find silent.</summary>
    public SiloAddress[] Responsive => [Self, .. Active.Except(_silent)];

    /// <summary>Whether each other responsive silo has answered its last ping as a standby. One that refuses would
    /// also refuse the keys of its own grains.</summary>
    public bool MayAllServe => Active.Except(_silent).All(other => _mayServe.GetValueOrDefault(other, true));

    /// <summary>Whether this silo's store has the leases of every silent silo that may resume.</summary>
    public bool SharesStoreWithSilent => Active.Intersect(_silent).All(SharesStoreWith);

    /// <summary>Whether the call filters admit calls that belong to no caller, as far as is known.</summary>
    public bool AdmitOwnCalls => !comparer.WasRejected || Active.Any(SharesStoreWith);

    public bool SharesStoreWith(SiloAddress other) => other.Equals(Self) || comparer.SharesStoreWith(other);

    public Task<SiloAddress[]> FindSilentAsync()
    {
        lock (_gate)
        {
            if (_check is null || (_check.IsCompleted && Time.Monotonic() > _checkedAt + Interval))
            {
                _check = BackgroundWork.Detach(() => Task.Run(CheckAsync)).Observed();
            }

            return _check;
        }
    }

    public async Task PingAsync(SiloAddress other, bool wasSilent = false) =>
        _mayServe[other] = await CallAsync(other, grain => grain.PingAsync(wasSilent)).ConfigureAwait(false);

    public async Task<T> CallAsync<T>(SiloAddress other, Func<ISiloStandbyGrain, Task<T>> call) =>
        await call(GrainOn(other)).ConfigureAwait(false);

    public async Task CallAsync(SiloAddress other, Func<ISiloStandbyGrain, Task> call) =>
        await call(GrainOn(other)).ConfigureAwait(false);

    private ISiloStandbyGrain GrainOn(SiloAddress other) => references.GetOn<ISiloStandbyGrain>(
        other, GrainId.Create(LockGrainTypes.SiloStandbyType, other.ToParsableString()));

    private async Task<SiloAddress[]> CheckAsync()
    {
        var active = Active.Where(manifests.Current.IsStandby).ToList();
        _probes.Keys.Except(active).ToList().ForEach(left => _probes.Remove(left));
        _mayServe.Keys.Except(active).ToList().ForEach(left => _mayServe.TryRemove(left, out _));
        active.ForEach(other => _probes.TryAdd(other, new(wasSilent => PingAsync(other, wasSilent), Time)));
        await Task.WhenAll(_probes.Values.Select(probe => probe.CheckAsync(() => PingAsync(Self))))
            .ConfigureAwait(false);

        _checkedAt = Time.Monotonic();
        var silent = active.Where(other => _probes[other].IsSilent).Concat(CheckStopping());
        return _silent = [.. silent.Union(crashed.Blocked).Order()];
    }

    private List<SiloAddress> CheckStopping()
    {
        var stopping = Stopping.ToList();
        _stoppingProbes.Keys.Except(stopping).ToList().ForEach(left => _stoppingProbes.Remove(left));
        stopping.ForEach(other => _stoppingProbes.TryAdd(other, new(() => PingStoppingAsync(other), Time)));
        return stopping.FindAll(other => _stoppingProbes[other].Check());
    }

    /// <summary>No grain can be placed on such a silo, so a management grain on this one calls it.</summary>
    private async Task PingStoppingAsync(SiloAddress other)
    {
        RequestContext.Set(ContextEntries.PlacementHint, Self);
        await grains.GetGrain<IManagementGrain>(Self.GetConsistentHashCode()).GetRuntimeStatistics([other])
            .ConfigureAwait(false);
    }
}
