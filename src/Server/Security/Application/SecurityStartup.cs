using Microsoft.Extensions.Hosting;

namespace LockActors.Server.Security;

/// <summary>Checks and reports the application's policies while the host starts.</summary>
internal sealed class SecurityStartup(SignInPolicyCheck check, FallbackPolicyNotice notice) : IHostedLifecycleService
{
    /// <summary>Checks before any service has started, so that a silo does not join its cluster first.</summary>
    public Task StartingAsync(CancellationToken cancellationToken) => check.RunAsync();

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        // A Startup class maps its endpoints only while the host starts.
        await check.RunAsync().ConfigureAwait(false);
        notice.Log();
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
