using System.Collections.Concurrent;
using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>The other silos of the cluster, and the calls to their standby services.</summary>
internal sealed class PeerSilos(
    IClusterMembershipService membership,
    IClusterManifestProvider manifests,
    ILocalSiloDetails silo,
    RuntimePing runtimePing,
    StandbyReferences references,
    SiloComparer comparer,
    CrashedSilos crashed,
    IServiceProvider services) : IPeerPings
{
    private readonly ConcurrentDictionary<SiloAddress, bool> _mayServe = new();
    private SiloHealth? _health;

    public SiloAddress Self => silo.SiloAddress;

    /// <inheritdoc cref="SystemClock"/>
    public TimeProvider Time { get; } = SystemClock.Of(services);

    public ClusterFeatures Features => ClusterFeatures.Of(manifests.Current);

    public SiloHealth Health => LazyInitializer.EnsureInitialized(ref _health, () => new(this, Time));

    public IEnumerable<SiloAddress> Members => membership.CurrentSnapshot.Members.Values
        .Where(member => member.Status == SiloStatus.Active && !member.SiloAddress.Equals(Self))
        .Select(static member => member.SiloAddress);

    /// <summary>The other active silos that have lock grains, or may have them.</summary>
    public IEnumerable<SiloAddress> Active => Members.Where(other => Features.IsHost(other) != false);

    public IEnumerable<SiloAddress> Stopping => membership.CurrentSnapshot.Members.Values
        .Where(static member => member.Status is SiloStatus.ShuttingDown or SiloStatus.Stopping)
        .Select(static member => member.SiloAddress).Where(comparer.SharesStoreWith);

    public IEnumerable<SiloAddress> OnStore => Features.CanRelay
        ? Active.Where(other => Features.HasRouter(other) && SharesStoreWith(other)).Prepend(Self)
        : [];

    public IEnumerable<SiloAddress> Crashed => crashed.Blocked;

    /// <summary>Whether the last check has found a silo that is silent or cut off from the store.</summary>
    public bool IsAnyFailing => Health.Failing.Length > 0;

    /// <summary>Another active silo that is not known to have the standby grains; null if there is none. That includes
    /// a silo whose manifest has not arrived, because Orleans ignores a placement hint for it.</summary>
    public SiloAddress? WithoutStandbys => Active.Except(Features.Standbys).FirstOrDefault();

    /// <summary>The silos with lock grains that the last check did not find failing, or else this one.</summary>
    public SiloAddress[] Responsive => [.. Active.Prepend(Self).Except(Health.Failing).DefaultIfEmpty(Self)];

    /// <summary>Another responsive silo whose last ping said that it may not serve as a standby; null if there is none.
    /// On a detour, it would also refuse the keys of its own grains.</summary>
    public SiloAddress? Refusing =>
        Active.Except(Health.Failing).FirstOrDefault(other => !_mayServe.GetValueOrDefault(other, true));

    /// <summary>A failing silo that may resume, and is not known to use the same store as this one; null if there is
    /// none.</summary>
    public SiloAddress? FailingOnUnknownStore =>
        Active.Intersect(Health.Failing).FirstOrDefault(other => !SharesStoreWith(other));

    public bool SharesStoreWith(SiloAddress other) => other.Equals(Self) || comparer.SharesStoreWith(other);

    public async Task PingAsync(SiloAddress other, bool wasSilent = false)
    {
        var hasGrain = Features.HasRouter(other) || Features.Standbys.Contains(other);
        if (!hasGrain || !(other.Equals(Self) || Members.Contains(other)))
        {
            await runtimePing.SendAsync(other).ConfigureAwait(false);
            return;
        }

        _mayServe[other] = await CallAsync(other, grain => grain.PingAsync(wasSilent)).ConfigureAwait(false);
        _mayServe.Keys.Except(Members).ToList().ForEach(left => _mayServe.TryRemove(left, out _));
    }

    public async Task<bool> ReachesStoreAsync(SiloAddress other, bool mustRead) =>
        await references.ServiceOn<ISiloRouterGrain>(other).ReachesStoreAsync(mustRead).ConfigureAwait(false);

    /// <summary>Whether a silo reaches its store. A silo that lacks that query only has to answer a ping. The call
    /// fails if the silo is silent.</summary>
    public async Task<bool> CanRestoreAsync(SiloAddress other)
    {
        await PingAsync(other).ConfigureAwait(false);
        return !Features.HasRouter(other) || await ReachesStoreAsync(other, mustRead: true).ConfigureAwait(false);
    }

    /// <summary>Whether Orleans' runtime on a silo answers. A call filter's rejection is an answer.</summary>
    public async Task<bool> IsRunningAsync(SiloAddress other)
    {
        try
        {
            await runtimePing.SendAsync(other).ConfigureAwait(false);
            return true;
        }
        catch (Exception error)
        {
            return !GrainCallErrors.IsOutage(error);
        }
    }

    public async Task<T> CallAsync<T>(SiloAddress other, Func<ISiloStandbyGrain, Task<T>> call) =>
        await call(references.ServiceOn<ISiloStandbyGrain>(other)).ConfigureAwait(false);

    public async Task CallAsync(SiloAddress other, Func<ISiloStandbyGrain, Task> call) =>
        await call(references.ServiceOn<ISiloStandbyGrain>(other)).ConfigureAwait(false);
}
