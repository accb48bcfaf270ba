using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains;

/// <summary>Reports whether this silo is ready to be a standby: with a gauge, and with a warning if its setup or
/// another silo's version rules that out.</summary>
internal sealed class StandbyReport(IServiceProvider services) : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private IDisposable? _gauge;

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(StandbyReport), ServiceLifecycleStage.Active, StartAsync);

    public void Dispose()
    {
        _stopping.Cancel();
        _gauge?.Dispose();
    }

    private Task StartAsync(CancellationToken cancellationToken)
    {
        var admission = services.GetRequiredService<StandbyAdmission>();
        var log = services.GetRequiredService<LockGrainServices>().Log;
        if (admission.SetupProblem is { } problem)
        {
            log.StandbysRuledOut(problem);
        }
        else if (admission.IsConfigured)
        {
            _ = services.GetRequiredService<OutdatedSilos>().WatchAsync(log.StandbysRuledOut, _stopping.Token)
                .Observed();
        }

        if (!RuntimePing.IsSupported)
        {
            log.RuntimePingUnsupported();
        }

        _gauge = LockMeter.Of(services.GetService<IMeterFactory>()).CreateObservableGauge(
            "lockactors.standbys.ready",
            () => admission.WhyNotReady is null ? 1 : 0,
            "{silo}",
            "1 if this silo can serve the keys of one that fails, otherwise 0.");
        return Task.CompletedTask;
    }
}
