using System.Reflection;
using LockActors.Actors;
using LockActors.Client;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains.Tests;

/// <summary>A decorator that forwards every member keeps the capabilities of what it wraps.</summary>
public sealed class DecoratedServiceTests(RegisteredClientSilo silo) : IClassFixture<RegisteredClientSilo>
{
    [Fact]
    public async Task Locks_OfAGrain_HaveItsNameAndEndWithItsActivation()
    {
        using var client = new LockClient(Forwarder.Around(silo.Services.GetRequiredService<ILockService>()));
        var holder = silo.Grains.GetGrain<IHolderGrain>("7");
        var second = silo.Grains.GetGrain<ILockGrain>("b");
        var set = await HolderGrain.RunAsync(holder, _ => Forwarder.Around<ILockClient>(client)
            .AcquireAllAsync((LockKey[])["a", "b"], new() { Ttl = TimeSpan.FromMinutes(5) }));
        Assert.Equal($"{holder.GetGrainId()}", (await second.DescribeAsync())!.ToSnapshot().Holder!.Name);

        await holder.DeactivateAsync();

        await using var next = await second.AcquireAsync(TimeSpan.FromMinutes(1));
        Assert.False(set.IsHeld);
    }

    [RedisFact]
    public async Task Store_IsStillDescribedAndChecked()
    {
        await using var redis = await RedisServer.StartAsync();
        var store = Redis.RedisLeaseStores.Create(new() { Masters = [redis.EndPoint] });
        await using var owned = (IAsyncDisposable)store;
        await using var service = new LocalLockService(new() { Store = Forwarder.Around(store) });

        var cluster = await service.ClusterAsync();

        Assert.Equal(("redis", 1), (cluster.Store, cluster.Masters.Count));
        Assert.NotNull(cluster.Findings);
    }

    public class Forwarder : DispatchProxy
    {
        private object? _inner;

        internal static T Around<T>(T inner)
            where T : class
        {
            var proxy = Create<T, Forwarder>();
            (proxy as Forwarder)!._inner = inner;
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod!.Invoke(_inner, args);
    }
}
