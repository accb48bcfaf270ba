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

    public void Register() =>
        application.GetService<IServiceLifecycle>()?.Stopping.Register((_, timeout) => DrainAsync(timeout));

    private async Task DrainAsync(CancellationToken cancellationToken)
    {
        // The last silo can release after it has stopped, so the host's order needs no change.
        if (_host is not { ApplicationStopping.IsCancellationRequested: true } || _lockHost is { IsLast: true })
        {
            return;
        }

        var defaults = new HostOptions();
        var options = _options?.Value ?? defaults;
        var timeout = options.ShutdownTimeout < TimeSpan.Zero ? defaults.ShutdownTimeout : options.ShutdownTimeout;
        var holders = (work.HasServices || work.HasManualRuns) && !options.ServicesStopConcurrently
            ? StopHoldersAsync(cancellationToken)
            : Task.CompletedTask;
        await Task.WhenAll(holders, work.StopAsync(options.ServicesStopConcurrently)).Observed()
            .WaitAsync(timeout / TimeoutPart, TimeProvider.System, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task StopHoldersAsync(CancellationToken timeout)
    {
        var services = application.GetService<HostedServices>() ?? new(application, []);
        await StopOrder.StopHoldersAsync(services, work, timeout).ConfigureAwait(false);

        // That has cancelled the runs on demand of the jobs among them.
        await work.StopAsync(areCallersStopping: false).ConfigureAwait(false);
    }
}
