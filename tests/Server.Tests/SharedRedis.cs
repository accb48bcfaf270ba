using LockActors.Actors;
using LockActors.Redis;
using LockActors.TestKit;

namespace LockActors.Server.Tests;

/// <summary>A Redis with two lock services: that of a server, and that of an application without one.</summary>
internal sealed class SharedRedis : IAsyncDisposable
{
    public static readonly TimeSpan Ttl = TimeSpan.FromMinutes(5);

    private readonly List<IAsyncDisposable> _owned = [];

    private SharedRedis(RedisServer redis)
    {
        Redis = redis;
        OfServer = StartService();
        OfApplication = StartService();
        _owned.Add(redis);
    }

    public RedisServer Redis { get; }

    public LocalLockService OfServer { get; }

    public LocalLockService OfApplication { get; }

    public static async Task<SharedRedis> StartAsync() => new(await RedisServer.StartAsync());

    /// <summary>Takes a lock in the application.</summary>
    public async Task<LockGrant> TakeAsync(LockKey key) => (await OfApplication.AcquireAsync(
        key, new LockRequest { Id = RequestId.New(), Ttl = Ttl, Wait = Ttl, Holder = "application" })).Grant!;

    public async ValueTask DisposeAsync()
    {
        foreach (var owned in _owned)
        {
            await owned.DisposeAsync();
        }
    }

    private LocalLockService StartService()
    {
        var store = RedisLeaseStores.Create(new RedisLeaseOptions
        {
            Masters = [$"{Redis.EndPoint},{PatientRedis.Words}"],
            CommandTimeout = TimeSpan.FromSeconds(20),
            YoungMasters = YoungMasters.Allow,
        });
        var service = new LocalLockService(new LocalLockOptions { Store = store });
        _owned.AddRange([service, (IAsyncDisposable)store]);
        return service;
    }
}
