using LockActors.Server.Api;

namespace LockActors.Silo.Cluster;

/// <summary>Looks once, when the server has started, whether it can serve locks: a lease store that cannot be used
/// stands in the log before the first request needs it. The server goes on either way.</summary>
internal sealed class StartupCheck(Readiness readiness, IHostApplicationLifetime lifetime) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        lifetime.ApplicationStarted.Register(
            () => BackgroundWork.Run(() => readiness.FailingAsync(lifetime.ApplicationStopping), static _ => { }));
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
