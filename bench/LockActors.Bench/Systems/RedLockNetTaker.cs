using RedLockNet;
using RedLockNet.SERedis;
using RedLockNet.SERedis.Configuration;
using StackExchange.Redis;

namespace LockActors.Bench.Systems;

/// <summary>RedLock.net, which tries again every 10 ms.</summary>
internal sealed class RedLockNetTaker(IEnumerable<ConnectionMultiplexer> connections) : ILockTaker
{
    private static readonly TimeSpan Wait = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(10);

    private readonly RedLockFactory _factory =
        RedLockFactory.Create([.. connections.Select(connection => new RedLockMultiplexer(connection))]);

    public TimeSpan Ttl { get; set; } = TimeSpan.FromSeconds(30);

    public async ValueTask<object> TakeAsync(LockKey key)
    {
        var taken = await _factory.CreateLockAsync($"rl:{key}", Ttl, Wait, Retry);
        return taken.IsAcquired
            ? taken
            : throw new InvalidOperationException($"The lock was not granted: {taken.Status}.");
    }

    public ValueTask ReleaseAsync(LockKey key, object taken) => ((IRedLock)taken).DisposeAsync();

    public bool IsHeld(object taken) => ((IRedLock)taken).IsAcquired;
}
