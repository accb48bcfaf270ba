using LockActors.Actors;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace LockActors.Grains;

/// <summary>Starts and stops the <see cref="RestoreCoordinator"/> of a silo whose store has a grace period.</summary>
internal sealed class RestoreCoordinatorHost(IServiceProvider services)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private RestoreCoordinator? _coordinator;

    /// <summary>The system's clock, also where a test controls the clock of its leases.</summary>
    public TimeProvider Time { get; init; } = SystemClock.Of(services);

    public void Participate(ISiloLifecycle lifecycle) => lifecycle.Subscribe(
        nameof(RestoreCoordinator), ServiceLifecycleStage.ApplicationServices, StartAsync, StopAsync);

    public void Dispose() => _coordinator?.Dispose();

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        var silo = services.GetRequiredService<LockGrainServices>();
        if (silo.Table.Store.Find<IDetectsDataLoss>() is { } store)
        {
            var peers = services.GetRequiredService<RestorePeers>();
            var earlier = await FindEarlierSilosAsync(peers, cancellationToken).ConfigureAwait(false);
            silo.Table.Coordinator = _coordinator = new(silo.Table, store, peers, earlier, silo.Log, Time);
        }
    }

    private Task StopAsync(CancellationToken cancellationToken) =>
        _coordinator?.StopAsync(cancellationToken) ?? Task.CompletedTask;

    private async Task<EarlierSilos> FindEarlierSilosAsync(RestorePeers peers, CancellationToken cancellationToken)
    {
        if (peers.All.Count == 0)
        {
            return default;
        }

        try
        {
            var table = await services.GetRequiredService<IMembershipTable>().ReadAllAsync(cancellationToken)
                .ConfigureAwait(false);
            return EarlierSilos.Of(
                table.Members.Select(static row => row.Item1),
                services.GetRequiredService<IOptions<ClusterMembershipOptions>>().Value,
                Time.GetUtcNow().UtcDateTime);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // Orleans retries and logs its own reads. Any silo may have crashed just now.
            return new(CrashedAgo: TimeSpan.Zero, EndedAgo: null);
        }
    }
}
