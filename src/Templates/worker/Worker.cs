using LockActors.Client;
using LockActors.Hosting;

namespace Company.Worker1;

/// <summary>Only one instance works at a time. If it stops, crashes or loses the lock, another one takes
/// over.</summary>
internal sealed class Worker(ILockClient locks, ILogger<Worker> logger)
    : LockBackgroundService(locks, "Company.Worker1")
{
    protected override async Task ExecuteAsync(ILockHandle handle, CancellationToken cancellationToken)
    {
        while (true)
        {
            // Pass the fencing token with every write, so that the resource can reject a stale lock holder.
            logger.LogInformation("Working, with the fencing token {Token}.", handle.Token);
            await Task.Delay(TimeSpan.FromSeconds(10), cancellationToken);
        }
    }
}
