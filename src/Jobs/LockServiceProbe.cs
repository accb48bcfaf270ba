namespace LockActors.Jobs;

/// <summary>Checks whether a lock service responds. The health checks of all its jobs share one call.</summary>
internal sealed class LockServiceProbe(ILockService service, TimeProvider time)
{
    private static readonly TimeSpan FreshFor = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private Task<string?>? _last;
    private long _askedAt;

    /// <returns>Why the service is unavailable; null if it responds.</returns>
    public Task<string?> FindOutageAsync()
    {
        lock (_gate)
        {
            if (_last is null || (_last.IsCompleted && time.GetElapsedTime(_askedAt) >= FreshFor))
            {
                _askedAt = time.GetTimestamp();
                _last = Task.Run(AskAsync);
            }

            return _last;
        }
    }

    private async Task<string?> AskAsync()
    {
        try
        {
            await service.GetAsync(LockKey.HealthProbe).ConfigureAwait(false);
            return null;
        }
        catch (LockUnavailableException error)
        {
            return error.Message;
        }
        catch (LockException)
        {
            // The service responded, although it denies access to that key.
            return null;
        }
    }
}
