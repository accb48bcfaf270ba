using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace LockActors.Client.Orleans;

/// <summary>Delays the stop of Orleans until running work has ended and released its locks.</summary>
/// <remarks>It acts only when the host reaches Orleans, so the services that stop earlier keep their order.</remarks>
internal sealed class ShutdownDrain(IServiceProvider application, RunningWork work)
{
    /// <summary>The work gets this part (1/3) of the shutdown timeout. It may be waiting for a service that stops
    /// later, and a silo needs the rest to stop gracefully.</summary>
    private const int TimeoutPart = 3;

    private readonly IHostApplicationLifetime? _host = application.GetService<IHostApplicationLifetime>();
    private readonly ILocalSilo? _lockHost = application.GetService<ILocalSilo>();
    private readonly IOptions<HostOptions>? _options = application.GetService<IOptions<HostOptions>>();
    private readonly SiloStopHook? _siloStop = application.GetService<SiloStopHook>();

    /// <summary>How much longer Orleans may be delayed; null unless the drain has begun.</summary>
    private TimeSpan? _timeLeft;

    private HostedServices Services => application.GetService<HostedServices>() ?? new(application, []);

    private HostOptions Options => _options?.Value ?? new();

    public void Register()
    {
        application.GetService<IServiceLifecycle>()?.Stopping.Register((_, timeout) => DrainAsync(timeout));
        _siloStop?.Add(StopRemainingHoldersAsync);
        _host?.ApplicationStarted.Register(() => StopOrder.Prepare(Services));
    }

    private async Task DrainAsync(CancellationToken cancellationToken)
    {
        // The last silo can release after it has stopped, so the host's order needs no change.
        if (_host is not { ApplicationStopping.IsCancellationRequested: true } || _lockHost is { IsLast: true })
        {
            return;
        }

        _timeLeft = (Options.ShutdownTimeout < TimeSpan.Zero ? new() : Options).ShutdownTimeout / TimeoutPart;
        var holders = (work.HasServices || work.HasManualRuns) && !Options.ServicesStopConcurrently
            ? StopHoldersAsync(cancellationToken)
            : Task.CompletedTask;
        await WaitAsync(Task.WhenAll(holders, work.StopAsync(Options.ServicesStopConcurrently)), cancellationToken)
            .ConfigureAwait(false);
        if (_siloStop is not { IsInSilo: true })
        {
            await StopRemainingHoldersAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task StopHoldersAsync(CancellationToken timeout)
    {
        await StopOrder.StopHoldersAsync(Services, work, timeout).ConfigureAwait(false);

        // That has cancelled the runs on demand of the jobs among them.
        await work.StopAsync(areCallersStopping: false).ConfigureAwait(false);
    }

    private Task StopRemainingHoldersAsync(CancellationToken timeout) =>
        _timeLeft > TimeSpan.Zero && work.HasServices && !Options.ServicesStopConcurrently
            ? WaitAsync(StopOrder.StopRemainingHoldersAsync(Services, work, timeout), timeout)
            : Task.CompletedTask;

    /// <summary>Waits for stopping work, within the time that is left.</summary>
    private async Task WaitAsync(Task stopping, CancellationToken cancellationToken)
    {
        var time = TimeProvider.System;
        var began = time.GetTimestamp();
        await stopping.Observed().WaitAsync(_timeLeft!.Value, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _timeLeft -= time.GetElapsedTime(began);
    }
}
