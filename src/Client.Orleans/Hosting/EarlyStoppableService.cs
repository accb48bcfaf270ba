using Microsoft.Extensions.Hosting;

namespace LockActors.Client.Orleans;

/// <summary>Takes the place of a started service in the host's list, so that the service is stopped only once if that
/// happens before its turn.</summary>
internal sealed class EarlyStoppableService(IHostedService service) : IHostedService
{
    private readonly EarlyStop _stop = new(service.StopAsync);

    public Task StartAsync(CancellationToken cancellationToken) => service.StartAsync(cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken) => _stop.StopForHostAsync(cancellationToken);

    /// <inheritdoc cref="EarlyStop.StopAsync"/>
    public Task StopEarlyAsync(CancellationToken cancellationToken) => _stop.StopAsync(cancellationToken);
}
