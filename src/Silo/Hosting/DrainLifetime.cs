using System.Runtime.InteropServices;
using LockActors.Silo.Settings;

namespace LockActors.Silo.Hosting;

/// <summary>Shuts down gracefully on SIGTERM and Ctrl-C: readiness fails first, and the server stops after a delay that
/// lets load balancers notice. A second Ctrl-C exits at once.</summary>
internal sealed class DrainLifetime(
    DrainState drain,
    ServerSettings settings,
    IHostApplicationLifetime application,
    TimeProvider time,
    ILogger<DrainLifetime> log) : IHostLifetime, IDisposable
{
    private const int InterruptedExitCode = 130;
    private static readonly PosixSignal[] Signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGQUIT];

    private readonly Lock _gate = new();
    private PosixSignalRegistration[] _registrations = [];

    public Task WaitForStartAsync(CancellationToken cancellationToken)
    {
        _registrations = [.. Signals.Select(signal => PosixSignalRegistration.Create(signal, OnSignal))];
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => Array.ForEach(_registrations, static registration => registration.Dispose());

    private void OnSignal(PosixSignalContext signal)
    {
        signal.Cancel = true;
        bool again;
        lock (_gate)
        {
            again = drain.Began;
            drain.Begin();
        }

        if (!again)
        {
            log.DrainBegins(signal.Signal, settings.Drain.Delay, settings.Drain.Timeout);
            _ = StopLaterAsync();
        }
        else if (signal.Signal == PosixSignal.SIGINT)
        {
            Environment.Exit(InterruptedExitCode);
        }
    }

    private async Task StopLaterAsync()
    {
        await Task.Delay(settings.Drain.Delay, time).ConfigureAwait(false);
        application.StopApplication();
    }
}
