using LockActors.Actors;
using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Redis;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Storage;

namespace LockActors.Grains.Tests;

/// <summary>Two silos of an application that are in one cluster, but may not be on one lease store.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StoreMismatchTests : IAsyncLifetime
{
    private const string Mismatch = "does not use the same lease store";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly List<RedisServer> _redis = [];
    private readonly List<Silo> _silos = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var silo in _silos)
        {
            await silo.Host.StopAsync();
            silo.Host.Dispose();
            silo.Log.Dispose();
        }

        await Task.WhenAll(_redis.Select(static server => server.DisposeAsync().AsTask()));
    }

    [RedisTheory]
    [InlineData("0", "1", "")]
    [InlineData("0", "0,defaultDatabase=3", "")]
    [InlineData("0", "0", "other:")]
    [InlineData("0", "0 1 2", "")]
    [InlineData("0 1 2", "0 1 3", "")]
    [InlineData("0 1 2", "0 1 2 3 4", "")]
    public async Task Join_WithAnotherRedisStore_DegradesBothUntilOneLeaves(string own, string other, string prefix)
    {
        var first = await StartAsync(await RedisAsync(own));
        var second = await StartAsync(await RedisAsync(other, prefix));

        await AssertMismatchAsync(first, second);

        await second.Host.StopAsync();
        await UntilAsync(first, HealthStatus.Healthy);
    }

    [RedisFact]
    public async Task Join_WithAnotherStoreOfTheApplication_DegradesBothSilos()
    {
        var first = await StartAsync(In(new SharedLeaseStore(TimeProvider.System)));
        var second = await StartAsync(In(new SharedLeaseStore(TimeProvider.System)));

        await AssertMismatchAsync(first, second);
    }

    [RedisTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Join_WithAGrainStorage_ComparesItsRowsAndNotItsName(bool isSame)
    {
        var rows = new RowStorage();
        var first = await StartAsync(In("first", rows));
        var second = await StartAsync(isSame ? In("second", rows) : In("first", new RowStorage()));

        await (isSame ? AssertAgreementAsync(first, second) : AssertMismatchAsync(first, second));
    }

    [RedisFact]
    public async Task Join_WhoseFirstComparisonsFail_IsStillNoticed()
    {
        var first = await StartAsync(FailingAtFirst(await RedisAsync("0")));
        var second = await StartAsync(FailingAtFirst(await RedisAsync("0", "other:")));

        await AssertMismatchAsync(first, second);
    }

    [RedisTheory]
    [InlineData("0", "0,defaultDatabase=0,name=other")]
    [InlineData("0 1 2", "2 0 1")]
    public async Task Join_WithTheSameStoreAtOtherAddresses_RaisesNoAlarm(string own, string other)
    {
        var first = await StartAsync(await RedisAsync(own));
        var second = await StartAsync(await RedisAsync(other, host: "localhost"));

        await AssertAgreementAsync(first, second);
    }

    [RedisFact]
    public async Task Join_WithADecoratorThatHidesTheKindOfTheSameStore_RaisesNoAlarm()
    {
        var first = await StartAsync(await RedisAsync("0"));
        var store = first.Host.Services.GetRequiredService<ILeaseStore>();
        var second = await StartAsync(In(new Opaque(store)));

        await AssertAgreementAsync(first, second);
    }

    [RedisTheory]
    [InlineData("0")]
    [InlineData("0 1 2")]
    public async Task Join_WhoseUserMayNotWriteTheTestLease_WarnsOnceAndComparesWhenItMay(string masters)
    {
        var store = await RedisAsync(masters);
        await SetKeysAsync("resetkeys ~lock:orders/* ~{lock:orders/* ~{lock:}* ~*/members/*");
        Silo[] silos = [await StartAsync(store), await StartAsync(store)];

        foreach (var services in silos.Select(static silo => silo.Host.Services))
        {
            var probe = services.GetRequiredService<SharedStoreProbe>();
            for (var attempt = 0; attempt < 3; attempt++)
            {
                await services.GetRequiredService<ILockClient>().RunAsync("orders/1", (_, _) => Task.CompletedTask);
                Assert.Null(await probe.IsSharedAsync((_, _) => throw new InvalidOperationException(), default));
            }

            Assert.DoesNotContain(silos, other => services.GetRequiredService<SiloComparer>()
                .SharesStoreWith(other.Host.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress));
        }

        await SetKeysAsync("~lock:lockactors/health* ~{lock:lockactors/health*");
        await AssertAgreementAsync(silos);
        Assert.All(silos, static silo => Assert.Matches(
            "standbys.* ~lock:lockactors/health. ~{lock:lockactors/health. ",
            Assert.Single(silo.Log.All, static line => line.Contains("NOPERM", StringComparison.Ordinal))));

        Task SetKeysAsync(string rules) =>
            Task.WhenAll(_redis.Select(server => server.AskAsync($"ACL SETUSER default {rules}")));
    }

    /// <summary>The steps of "Change the store" in docs/operate/RUNBOOK.md.</summary>
    [RedisFact]
    public async Task Change_AfterAllSilosStoppedAndTheLeasesExpired_KeepsTokensRisingWithoutAnAlarm()
    {
        var old = await StartAsync(await RedisAsync("0"));
        var options = new AcquireOptions { Ttl = TimeSpan.FromSeconds(3), Wait = Patience };
        var before = await old.Host.Services.GetRequiredService<ILockClient>().AcquireAsync("k", options);

        await old.Host.StopAsync();
        await Poll.UntilAsync(() => before.LostToken.IsCancellationRequested, "the end of the lease", Patience);
        var first = await StartAsync(await RedisAsync("1 2 3"));
        var second = await StartAsync(await RedisAsync("1 2 3"));

        await AssertAgreementAsync(first, second);
        await using var after = await second.Host.Services.GetRequiredService<ILockClient>().AcquireAsync("k", options);
        Assert.True(after.Token > before.Token);
    }

    private static async Task AssertMismatchAsync(params Silo[] silos)
    {
        foreach (var silo in silos)
        {
            await UntilAsync(silo, HealthStatus.Degraded);
            var error = Assert.Single(silo.Log.All, static line => line.Contains(Mismatch, StringComparison.Ordinal));
            var monitor = new OrleansLockMonitor(silo.Host.Services.GetRequiredService<IGrainFactory>());
            Assert.Contains(error, (await HealthAsync(silo)).Description);
            await Poll.UntilAsync(
                async () => (await monitor.ClusterAsync()).Findings?.Any(static one => one.EventId == 1023) == true,
                "the finding for the dashboard",
                Patience);
        }
    }

    private static async Task AssertAgreementAsync(params Silo[] silos)
    {
        foreach (var silo in silos)
        {
            await Poll.UntilAsync(
                () => silo.Log.All.Any(static line => line.Contains("uses the same lease", StringComparison.Ordinal)),
                "the comparison",
                Patience);
            Assert.DoesNotContain(silo.Log.All, static line => line.Contains(Mismatch, StringComparison.Ordinal));
            Assert.DoesNotContain(silo.Log.All, static line => line.Contains(", but ", StringComparison.Ordinal)
                && line.StartsWith("Store", StringComparison.Ordinal));
            await UntilAsync(silo, HealthStatus.Healthy);
        }
    }

    private static async Task<HealthReportEntry> HealthAsync(Silo silo) =>
        (await silo.Host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries.Values.Single();

    private static Task UntilAsync(Silo silo, HealthStatus status) => Poll.UntilAsync(
        async () => (await HealthAsync(silo)).Status == status,
        () => $"a silo that is {status}: {string.Join('\n', silo.Log.All)}",
        Patience);

    private static Action<ISiloBuilder> In(ILeaseStore store) => silo => silo.AddLockGrains(one => one.Store = store);

    private static Action<ISiloBuilder> In(string name, IGrainStorage storage) =>
        silo => silo.AddLockGrains().StoreIn(name).Services.AddKeyedSingleton(name, storage);

    /// <summary>Fails calls as Orleans does while a silo that has just joined is not known everywhere.</summary>
    private static Action<ISiloBuilder> FailingAtFirst(Action<ISiloBuilder> configure) => silo =>
    {
        var calls = 0;
        configure(silo.AddOutgoingGrainCallFilter(call =>
            call.InterfaceName.Contains("SiloSettings", StringComparison.Ordinal)
            && Interlocked.Increment(ref calls) <= 2
                ? throw new OrleansException("No active nodes are compatible with grain silosettings")
                : call.Invoke()));
    };

    /// <param name="masters">The number of each Redis, which its options may follow.</param>
    private async Task<Action<ISiloBuilder>> RedisAsync(string masters, string prefix = "", string host = "127.0.0.1")
    {
        List<string> addresses = [];
        foreach (var master in masters.Split(' '))
        {
            addresses.Add($"{host}:{(await ServerAsync(master[0] - '0')).Port}{master[1..]},{PatientRedis.Words}");
        }

        var options = new RedisLeaseOptions { Masters = addresses, YoungMasters = YoungMasters.Allow };
        return silo => silo.AddLockGrains().Services
            .AddRedisLeaseStore(options with { KeyPrefix = prefix + options.KeyPrefix });
    }

    private async Task<RedisServer> ServerAsync(int number)
    {
        while (_redis.Count <= number)
        {
            _redis.Add(await RedisServer.StartAsync());
        }

        return _redis[number];
    }

    private async Task<Silo> StartAsync(Action<ISiloBuilder> configure)
    {
        var log = new LogLines(LogLevel.Debug);
        var silo = new Silo(SiloHost.Build(log, configure, await ServerAsync(0)), log);
        _silos.Insert(0, silo);
        await silo.Host.StartAsync();
        return silo;
    }

    private sealed record Silo(IHost Host, LogLines Log);

    /// <summary>A decorator that does not forward <see cref="ILeaseStore.GetService"/>.</summary>
    private sealed class Opaque(ILeaseStore inner) : ILeaseStore
    {
        public bool IsDurable => true;

        public ValueTask<StoreReply> PlaceAsync(LockKey key, Engine.StoreEffect effect) =>
            inner.PlaceAsync(key, effect);

        public ValueTask<StoreReply> ReplaceAsync(LockKey key, Engine.StoreEffect effect) =>
            inner.ReplaceAsync(key, effect);

        public ValueTask<StoreReply> ExtendAsync(LockKey key, Engine.StoreEffect effect) =>
            inner.ExtendAsync(key, effect);

        public ValueTask<StoreReply> RemoveAsync(LockKey key, Engine.StoreEffect effect) =>
            inner.RemoveAsync(key, effect);

        public ValueTask<StoredState> LoadAsync(LockKey key) => inner.LoadAsync(key);

        public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;
    }
}
