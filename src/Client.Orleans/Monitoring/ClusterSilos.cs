using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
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

    private int _answeredLast;

    /// <inheritdoc cref="LockRouter.Findings"/>
    public ClusterSurvey? Survey => Router?.Findings;

    /// <summary>What the silos support; null if Orleans did not create the grain factory.</summary>
    public ClusterFeatures? Features => Manifests is null ? null : ClusterFeatures.Of(Manifests.Current);

    private IServiceProvider? Services => field ??= GrainReferenceServices.Of(grains.GetGrain<IManagementGrain>(0));

    private IClusterManifestProvider? Manifests => field ??= Services?.GetService<IClusterManifestProvider>();

    /// <summary>Whether a slow silo can be told from a silent one: by pings, or because there is no other.</summary>
    private bool DetectsSilence => Router is { IsActive: true }
        || (Services?.GetService<ILocalSiloDetails>() is not null && Manifests?.Current.Silos.Count == 1);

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
    /// <returns>Those entries, and the history of all silos.</returns>
    public async ValueTask<(IReadOnlyList<MembershipEntry> Hosts, MembershipHistory History)> AllAsync(
        CancellationToken cancellationToken)
    {
        var rows = await ReadMembersAsync(cancellationToken).ConfigureAwait(false);
        var hosts = rows.GroupBy(host => host.SiloAddress.Endpoint)
            .Select(same => same.MaxBy(host => host.SiloAddress.Generation)!)
            .Where(host => IsLockHost(host.SiloAddress) != false)
            .Where(static host => !MembershipHistory.HasShutDown(host));
        return ([.. hosts], new(rows, Services?.GetService<IOptions<ClusterMembershipOptions>>()?.Value ?? new()));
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
                MembershipHistory.LeftAt(host),
                host.Status == SiloStatus.Dead && !MembershipHistory.HasShutDown(host))),
        ];
    }

    /// <summary>Calls a per-silo grain on each of the silos at once.</summary>
    public Task<SiloAnswer<T>[]> CallEachAsync<TGrain, T>(
        IEnumerable<SiloAddress> silos,
        Func<TGrain, SiloAddress, ValueTask<T?>> ask,
        CancellationToken cancellationToken,
        bool isUrgent = false)
        where TGrain : IGrainWithStringKey
        where T : class => Task.WhenAll(silos.Select(silo =>
            CallAsync<TGrain, T>(silo, grain => ask(grain, silo), cancellationToken, isUrgent)));

    /// <summary>Calls a per-silo grain on its silo.</summary>
    public async Task<SiloAnswer<T>> CallAsync<TGrain, T>(
        SiloAddress silo, Func<TGrain, ValueTask<T?>> ask, CancellationToken cancellationToken, bool isUrgent = false)
        where TGrain : IGrainWithStringKey
        where T : class
    {
        try
        {
            // The placement hint flows only with the calls of this method.
            RequestContext.Set(IPlacementDirector.PlacementHintKey, silo);
            var key = silo.ToParsableString();
            var patience = DetectsSilence && !isUrgent ? SiloPatience.Full : SiloPatience.Brief;
            var answer = await RouteAsync(
                detour => detour?.CallSiloAsync(silo, key, ask) ?? ask(grains.GetGrain<TGrain>(key)).AsTask(),
                () => Router?.Silences.Of(silo) >= patience.Silence,
                patience.Timeout,
                cancellationToken).ConfigureAwait(false);

            // Without an answer, Orleans has placed the grain elsewhere. Unless its silo is known to host locks, that
            // means that it has none: a client gets the manifest of a new silo only up to a minute later.
            return new(silo, answer, IsUnreachable: answer is null && (Manifests is null || IsLockHost(silo) == true));
        }
        catch (Exception error) when (GrainCallErrors.IsTransient(error, cancellationToken))
        {
            return new(silo, null, IsUnreachable: true) { HasFailed = true };
        }
    }

    private bool? IsLockHost(SiloAddress silo) => Features?.IsHost(silo);

    private async Task<T> RouteAsync<T>(
        Func<Detour?, Task<T>> send, Func<bool> isHopeless, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var abandoned = new CancellationTokenSource();
        try
        {
            var call = Router is { IsActive: true } router
                ? MonitoringCall.SendAsync(router, send, isHopeless, abandoned.Token)
                : send(null);
            return await call.Observed().WaitAsync(timeout, time, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await abandoned.CancelAsync().ConfigureAwait(false);
        }
    }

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
                // If no key has answered in time, the cluster is probably just busy.
                var answer = await RouteAsync(
                    detour => detour is null ? ask(grains.GetGrain<IManagementGrain>(key)) : AskEntryAsync(detour),
                    static () => false,
                    i == Keys - 1 && DetectsSilence ? SiloPatience.Full.Timeout : ManagementTimeout,
                    cancellationToken).ConfigureAwait(false);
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
