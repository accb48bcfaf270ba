using LockActors.Client;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis.Recipes;

/// <summary>A Redis cache that protects against stampedes (singleflight). A lock keeps processes from computing the
/// same value concurrently, and a first-wins write gives all of them the same value even if the lock is lost or
/// unavailable.</summary>
/// <param name="locks">The lock service.</param>
/// <param name="database">The Redis database for the values.</param>
public sealed class SharedCache(ILockService locks, IDatabase database)
{
    private readonly FirstWrite _values = new(database);

    /// <summary>The logger for a callback that its caller's thread does not start in time. Default: none, in which case
    /// such warnings go to <see cref="System.Diagnostics.Trace"/>.</summary>
    public ILogger? Log { get; init; }

    /// <summary>Gets a cached value, or computes it. Of several concurrent callers, normally only one
    /// computes.</summary>
    /// <param name="key">The key of the value and of its lock.</param>
    /// <param name="create">Computes the value. It receives <paramref name="cancellationToken"/>.</param>
    /// <param name="ttl">How long the value is cached.</param>
    /// <param name="patience">How long to wait for another client that is computing the value, before computing it here
    /// too. Default: 10 s.</param>
    /// <param name="cancellationToken">Cancels the wait and the computation.</param>
    public async Task<string> GetOrCreateAsync(
        LockKey key,
        Func<CancellationToken, Task<string>> create,
        TimeSpan ttl,
        TimeSpan? patience = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(create);
        var name = $"cache:{key.Value}";
        var caller = new CallerScheduler(Log);
        if (await _values.ReadAsync(name).ConfigureAwait(false) is { } known)
        {
            return known;
        }

        var wait = patience ?? TimeSpan.FromSeconds(10);
        var request = new LockRequest { Id = RequestId.New(), Wait = wait };
        var reply = await locks.AcquireAsync(key, request, cancellationToken).ConfigureAwait(false);
        try
        {
            // The previous holder has probably written the value. Without the lock, work may be duplicated, but the
            // result is still consistent.
            if (await _values.ReadAsync(name).ConfigureAwait(false) is { } written)
            {
                return written;
            }

            var created = await caller.RunAsync(() => create(cancellationToken)).ConfigureAwait(false);
            return (await _values.WriteAsync(name, created, ttl).ConfigureAwait(false)).Value;
        }
        finally
        {
            if (reply.IsGranted)
            {
                await locks.ReleaseAsync(key, reply.Grant.LeaseId, request.Id, CancellationToken.None)
                    .ConfigureAwait(false);
            }
        }
    }
}
