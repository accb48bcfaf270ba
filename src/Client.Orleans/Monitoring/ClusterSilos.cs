using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.Placement;

namespace LockActors.Client.Orleans;

/// <summary>Lists the silos that host lock grains, and calls their per-silo grains. The management grain may be
/// activated on a hung silo, so it is tried under several keys, which are placed independently.</summary>
internal sealed class ClusterSilos(IGrainFactory grains, TimeProvider time)
{
    /// <summary>How many keys of the management grain are tried.</summary>
    private const int Keys = 4;

    /// <summary>The timeout of one call to the management grain.</summary>
    private static readonly TimeSpan ManagementTimeout = TimeSpan.FromSeconds(1);

    /// <summary>A silo that takes longer than this is reported as unreachable.</summary>
    private static readonly TimeSpan SiloTimeout = TimeSpan.FromSeconds(2);

    private int _answeredLast;

    private IClusterManifestProvider? Manifests => field ??=
        GrainReferenceServices.Of(grains.GetGrain<IManagementGrain>(0))?.GetService<IClusterManifestProvider>();

    private LockRouter? Router => field ??= LockRouter.Of(grains.GetGrain<IManagementGrain>(0));

    /// <exception cref="LockUnavailableException">The cluster does not answer, or no silo hosts lock grains.
    /// </exception>
    public async ValueTask<IReadOnlyList<SiloAddress>> ActiveAsync(CancellationToken cancellationToken)
    {
        var hosts = await CallManagementAsync(
            static management => management.GetHosts(onlyActive: true),
            static members => members.Where(static member => member.Status == SiloStatus.Active)
                .ToDictionary(static member => member.SiloAddress, static member => member.Status),
            cancellationToken).ConfigureAwait(false);
        List<SiloAddress> silos = [.. hosts.Keys.Where(silo => IsLockHost(silo) != false).Order()];
        return silos.Count > 0 ? silos : throw new LockUnavailableException(default, GrainCallErrors.NoLockGrains);
    }

    /// <summary>Returns the newest membership entry for each endpoint, including stopping and dead silos. A silo that
    /// shut down gracefully, and so declared itself dead, is omitted.</summary>
    public async ValueTask<IReadOnlyList<MembershipEntry>> AllAsync(CancellationToken cancellationToken)
    {
        var hosts = await ReadMembersAsync(cancellationToken).ConfigureAwait(false);
        return
        [
            .. hosts.GroupBy(host => host.SiloAddress.Endpoint)
                .Select(same => same.MaxBy(host => host.SiloAddress.Generation)!)
                .Where(host => IsLockHost(host.SiloAddress) != false)
                .Where(static host => !HasShutDown(host)),
        ];
    }

    /// <summary>The silos that have left the cluster, as far as the membership table shows.</summary>
    /// <returns>When each was last seen or suspected, and whether other silos declared it dead.</returns>
    public async ValueTask<(SiloAddress Silo, DateTimeOffset At, bool IsLost)[]> DeparturesAsync(
        CancellationToken cancellationToken)
    {
        var hosts = await ReadMembersAsync(cancellationToken).ConfigureAwait(false);
        return
        [
            .. hosts.Where(static host => host.Status.IsTerminating()).Select(static host => (
                host.SiloAddress,
                new DateTimeOffset(
                    (host.SuspectTimes ?? []).Select(vote => vote.Item2).Append(host.IAmAliveTime).Max().Ticks,
                    TimeSpan.Zero),
                host.Status == SiloStatus.Dead && !HasShutDown(host))),
        ];
    }

    /// <summary>Calls a per-silo grain on each of the silos at once.</summary>
    public Task<SiloAnswer<T>[]> CallEachAsync<TGrain, T>(
        IEnumerable<SiloAddress> silos,
        Func<TGrain, SiloAddress, ValueTask<T?>> ask,
        CancellationToken cancellationToken)
        where TGrain : IGrainWithStringKey
        where T : class =>
        Task.WhenAll(silos.Select(silo => CallAsync<TGrain, T>(silo, grain => ask(grain, silo), cancellationToken)));

    /// <summary>Calls a per-silo grain on its silo.</summary>
    public async Task<SiloAnswer<T>> CallAsync<TGrain, T>(
        SiloAddress silo, Func<TGrain, ValueTask<T?>> ask, CancellationToken cancellationToken)
        where TGrain : IGrainWithStringKey
        where T : class
    {
        try
        {
            // The placement hint flows only with the calls of this method.
            RequestContext.Set(IPlacementDirector.PlacementHintKey, silo);
            var key = silo.ToParsableString();
            var answer = await RouteAsync(detour =>
                    detour?.CallSiloAsync(silo, key, ask) ?? ask(grains.GetGrain<TGrain>(key)).AsTask())
                .Observed().WaitAsync(SiloTimeout, time, cancellationToken).ConfigureAwait(false);

            // Without an answer, Orleans has placed the grain elsewhere. Unless its silo is known to host locks, that
            // means that it has none: a client gets the manifest of a new silo only up to a minute later.
            return new(silo, answer, IsUnreachable: answer is null && (Manifests is null || IsLockHost(silo) == true));
        }
        catch (Exception error) when (GrainCallErrors.IsTransient(error, cancellationToken))
        {
            return new(silo, null, IsUnreachable: true) { HasFailed = true };
        }
    }

    private static bool HasShutDown(MembershipEntry host) =>
        host is { Status: SiloStatus.Dead, SuspectTimes: [.., var last] } && last.Item1.Equals(host.SiloAddress);

    private bool? IsLockHost(SiloAddress silo) =>
        Manifests is null ? null : ClusterFeatures.Of(Manifests.Current).IsHost(silo);

    private Task<T> RouteAsync<T>(Func<Detour?, Task<T>> send) =>
        Router is { IsActive: true } router ? router.CallAsync(send).AsTask() : send(null);

    private Task<MembershipEntry[]> ReadMembersAsync(CancellationToken cancellationToken) => CallManagementAsync(
        static management => management.GetDetailedHosts(), static members => members, cancellationToken);

    /// <param name="ofMembers">Computes the same answer from the membership table, which a detour reads.</param>
    private async Task<T> CallManagementAsync<T>(
        Func<IManagementGrain, Task<T>> ask, Func<MembershipEntry[], T> ofMembers, CancellationToken cancellationToken)
    {
        var first = Volatile.Read(ref _answeredLast);
        var cause = "";
        for (var i = 0; i < Keys; i++)
        {
            var key = (first + i) % Keys;
            try
            {
                var answer = await RouteAsync(detour =>
                        detour is null ? ask(grains.GetGrain<IManagementGrain>(key)) : AskEntryAsync(detour))
                    .Observed().WaitAsync(ManagementTimeout, time, cancellationToken).ConfigureAwait(false);
                Volatile.Write(ref _answeredLast, key);
                return answer;
            }
            catch (Exception error) when (GrainCallErrors.IsTransient(error, cancellationToken))
            {
                // The next key is probably placed on another silo.
                cause = GrainCallErrors.CauseOf(error);
            }
        }

        throw new LockUnavailableException(default, $"the cluster did not list its silos: {cause}");

        async Task<T> AskEntryAsync(Detour detour) =>
            ofMembers((MembershipEntry[])await detour.Route.Entry.ReadMembersAsync().ConfigureAwait(false));
    }
}
