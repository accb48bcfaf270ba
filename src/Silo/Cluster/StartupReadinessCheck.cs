using LockActors.Server.Api;

namespace LockActors.Silo.Cluster;

/// <summary>Runs the readiness checks once after startup, so that an unusable lease store is logged before the first
/// request needs it. The server keeps running either way.</summary>
internal sealed class StartupReadinessCheck(Readiness readiness, IHostApplicationLifetime lifetime) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        lifetime.ApplicationStarted.Register(
            () => BackgroundWork.Run(() => readiness.FailingAsync(lifetime.ApplicationStopping), static _ => { }));
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
