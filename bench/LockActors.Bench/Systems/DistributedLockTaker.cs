using Medallion.Threading;
using Medallion.Threading.Redis;
using StackExchange.Redis;

namespace LockActors.Bench.Systems;

/// <summary>DistributedLock.Redis, as its documentation shows it.</summary>
internal sealed class DistributedLockTaker(IReadOnlyList<IDatabase> databases) : ILockTaker
{
    private Action<RedisDistributedSynchronizationOptionsBuilder>? _options;
    private LockMode _mode;
    private int _limit;

    public TimeSpan Ttl
    {
        set => _options = options => options.Expiry(value);
    }

    public void UseMode(LockMode mode, int limit) => (_mode, _limit) = (mode, limit);

    public async ValueTask<object> TakeAsync(LockKey key) => _mode switch
    {
        LockMode.Exclusive => await new RedisDistributedLock($"dl:{key}", databases, _options).AcquireAsync(),
        LockMode.Shared =>
            await new RedisDistributedReaderWriterLock($"dl:{key}", databases, _options).AcquireReadLockAsync(),
        LockMode.Semaphore =>
            await new RedisDistributedSemaphore($"dl:{key}", _limit, databases[0], _options).AcquireAsync(),
        _ => throw new NotSupportedException($"DistributedLock.Redis has no {_mode} locks."),
    };

    public ValueTask ReleaseAsync(LockKey key, object taken) => ((IAsyncDisposable)taken).DisposeAsync();

    public bool IsHeld(object taken) =>
        !((IDistributedSynchronizationHandle)taken).HandleLostToken.IsCancellationRequested;
}
