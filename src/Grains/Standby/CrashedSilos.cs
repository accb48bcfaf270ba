using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains;

/// <summary>The silos that have left the cluster without shutting down, for as long as the grain directory may still
/// block their keys.</summary>
internal sealed class CrashedSilos(IServiceProvider services)
    : ILifecycleParticipant<ISiloLifecycle>, ISiloStatusListener
{
    private static readonly TimeSpan DirectoryRecovery = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _time = SystemClock.Of(services);
    private readonly ConcurrentDictionary<SiloAddress, bool> _active = new();
    private readonly ConcurrentDictionary<SiloAddress, TimeSpan> _blockedUntil = new();
    private TimeSpan _blockedFor;
    private LockGrainServices? _silo;

    public IEnumerable<SiloAddress> Blocked =>
        _blockedUntil.Where(one => _time.Monotonic() < one.Value).Select(static one => one.Key);

    /// <summary>Whether another silo cast the last vote against a dead one. A silo that shuts down casts it itself.
    /// </summary>
    public static bool WasDeclaredDead(MembershipEntry silo) =>
        silo.SuspectTimes is [.., var last] && !last.Item1.Equals(silo.SiloAddress);

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(CrashedSilos), ServiceLifecycleStage.ApplicationServices, StartAsync);

    public void SiloStatusChangeNotification(SiloAddress updatedSilo, SiloStatus status)
    {
        if (status == SiloStatus.Active)
        {
            _active[updatedSilo] = true;
        }
        else if (_active.TryRemove(updatedSilo, out _) && status == SiloStatus.Dead)
        {
            Block(updatedSilo);
        }
        else if (status == SiloStatus.Dead && _blockedFor > DirectoryRecovery)
        {
            _ = BackgroundWork.Detach(() => Task.Run(() => BlockIfDeclaredDeadAsync(updatedSilo))).Observed();
        }
    }

    private void Block(SiloAddress silo)
    {
        _blockedUntil.Keys.Except(Blocked).ToList().ForEach(past => _blockedUntil.TryRemove(past, out _));
        _blockedUntil[silo] = _time.Monotonic() + _blockedFor;
        _silo?.Table.OnSiloFailed();
    }

    /// <summary>Counts a silo as crashed if other silos have declared it dead. A silo that was joining or shutting down
    /// has crashed unless it has declared itself dead, which only its row in the membership table shows.</summary>
    private async Task BlockIfDeclaredDeadAsync(SiloAddress silo)
    {
        var rows = await services.GetRequiredService<IMembershipTable>().ReadRowAsync(silo).ConfigureAwait(false);
        if (rows.TryGet(silo)?.Item1 is { } row && WasDeclaredDead(row))
        {
            Block(silo);
        }
    }

    private Task StartAsync(CancellationToken cancellationToken)
    {
        _blockedFor = new CrashRecoveryTime(services).RangeLease + DirectoryRecovery;
        _silo = services.GetRequiredService<LockGrainServices>();
        var oracle = services.GetRequiredService<ISiloStatusOracle>();
        oracle.SubscribeToSiloStatusEvents(this);
        foreach (var silo in oracle.GetActiveSilos())
        {
            _active[silo] = true;
        }

        return Task.CompletedTask;
    }
}
