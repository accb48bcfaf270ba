using System.Net;
using LockActors.Silo.Settings;
using LockActors.TestKit;

namespace LockActors.Silo.Tests;

/// <summary>One silo with its leases in Redis, for tests that only follow what it does.</summary>
public sealed class TracedSilo : IAsyncLifetime
{
    private RedisServer? _redis;
    private RunningSilo? _silo;

    /// <summary>Where Orleans clients connect.</summary>
    public IPEndPoint Gateway => _silo!.Gateway;

    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is not null)
        {
            return;
        }

        _redis = await RedisServer.StartAsync();
        _silo = await RunningSilo.StartAsync(
            new SiloSettings(),
            new StoreSettings { Kind = LeaseStoreKind.Redis, Masters = [_redis.EndPoint] });
    }

    public async Task DisposeAsync()
    {
        await (_silo?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_redis?.DisposeAsync() ?? ValueTask.CompletedTask);
    }
}
