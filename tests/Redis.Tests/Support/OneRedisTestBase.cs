using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Tests that have a Redis each, and a plain connection to it.</summary>
public abstract class OneRedisTestBase : IAsyncLifetime
{
    private protected RedisRig Rig { get; private set; } = null!;

    /// <summary>A client that knows only Redis.</summary>
    private protected IDatabase Plain { get; set; } = null!;

    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is null)
        {
            Rig = await StartRigAsync();
            Plain = await Rig.PlainAsync();
        }
    }

    public Task DisposeAsync() => Rig?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    private protected virtual Task<RedisRig> StartRigAsync() => RedisRig.StartAsync();
}
