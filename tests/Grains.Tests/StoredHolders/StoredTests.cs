using System.Text.Json;
using LockActors.Actors;
using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Redis;
using LockActors.Sqlite;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;
using Orleans.TestingHost;
using StackExchange.Redis;

namespace LockActors.Grains.Tests.StoredHolders;

/// <summary>A silo takes over the leases and holder journals that a silo of release 0.7 wrote.</summary>
public sealed class StoredTests
{
    private const string Release = "59d6daa6";
    private const string StorageName = "leases";

    private static readonly string[] Keys = ["permits", "readers", "writer"];
    private static readonly AcquireOptions Patient = new() { Wait = ApplicationCluster.Patience };

    [RedisFact]
    public async Task Holders_InRedis_AreTakenOver()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var plain = await ConnectionMultiplexer.ConnectAsync($"{redis.EndPoint},{PatientRedis.Words}");
        await StoredKeys.LoadAsync(plain.GetDatabase(), Release, "leases.redis");

        // The id of the Redis that wrote the keys would look like a failover, after which a journal may be incomplete.
        await plain.GetDatabase().ScriptEvaluateAsync(
            """
            local id = string.match(redis.call('INFO', 'replication'), 'master_replid:(%x+)')
            for _, key in ipairs(KEYS) do redis.call('SETRANGE', key, 0, id) end
            """,
            ["{lock:permits}:master", "{lock:readers}:master"]);
        await using var store = (IAsyncDisposable)RedisLeaseStores.Create(ReplaceableLockSilo.OptionsFor([redis]));
        await using var cluster = await StartAsync((ILeaseStore)store);

        await AssertTakenOverAsync(cluster, "saved-locks.json");
    }

    [Fact]
    public async Task Holders_InALeaseFile_AreTakenOver()
    {
        await using var folder = new TempFolder();
        var path = folder.PathOf("locks.db");
        File.Copy(StoredData.PathOf(Release, "locks.db"), path);

        // The file was written at the moment at which this clock begins.
        await using var store = new FileLeaseStore(path, new SimClock(), ApplicationCluster.Patience);
        await using var cluster = await StartAsync(store);

        await AssertTakenOverAsync(cluster, "saved-locks-file.json");
    }

    [Theory]
    [InlineData("hex")]
    [InlineData("state.json")]
    public async Task Holders_InGrainStorage_AreTakenOver(string format)
    {
        var rows = new RowStorage();
        await using var cluster = await StartAsync(silo =>
        {
            silo.Services.AddKeyedSingleton<IGrainStorage>(StorageName, rows);
            silo.AddLockGrains().StoreIn(StorageName);
        });
        foreach (var key in Keys)
        {
            var row = StoredValues.Read<LeaseRow>(cluster.Silos[0].ServiceProvider, Release, $"row-{key}", format);
            await rows.WriteStateAsync(
                "lockactors", GrainId.Create("lockactors.lease", $"lock/{key}"), new GrainState<LeaseRow>(row));
        }

        await AssertTakenOverAsync(cluster, "saved-locks-rows.json");
    }

    private static async Task AssertTakenOverAsync(InProcessTestCluster cluster, string savedLocks)
    {
        using var service = new OrleansLockService(cluster.Client);
        using var locks = new LockClient(service, new() { CleanupTimeout = ApplicationCluster.Patience });
        var saved = JsonSerializer.Deserialize<SavedLock[]>(StoredData.Read(Release, savedLocks))!;
        var handles = await Task.WhenAll(saved.Select(one => locks.TryResumeAsync(one, Patient).AsTask()));

        // Only the journals tell that one permit and one reader were released after they had been saved.
        Assert.Equal([true, true, false, true, false, true, true], handles.Select(static one => one is not null));
        Assert.Equal(
            [("ann", 1, saved[0].FencingToken), ("bob | é", 2, saved[1].FencingToken)],
            (await service.GetAsync("permits")).Holders
                .Select(static holder => (holder.Name, holder.Permits, holder.Token)).Order());
        Assert.Equal(
            [("cy", LockMode.Shared), ("dee", LockMode.Upgradeable)],
            (await service.GetAsync("readers")).Holders.Select(static holder => (holder.Name, holder.Mode)).Order());
        await using (await locks.AcquireAsync("permits", Patient with { Limit = 4 }))
        {
            Assert.Equal(LockOutcome.Busy, (await service.AcquireAsync("permits", ActorsOnOneStore.Permit(4))).Outcome);
        }

        await Assert.AllAsync(handles.OfType<ILockHandle>(), static async one => Assert.True(await one.ReleaseAsync()));

        // Unknown holders would keep their locks for the stored TTL, which is longer than this wait.
        await Assert.AllAsync(Keys, async key => await (await locks.AcquireAsync(key, Patient)).DisposeAsync());
    }

    private static Task<InProcessTestCluster> StartAsync(ILeaseStore store) =>
        StartAsync(silo => silo.AddLockGrains(options => options.Store = store));

    private static async Task<InProcessTestCluster> StartAsync(Action<ISiloBuilder> configure)
    {
        var builder = PatientCluster.InProcessBuilder(silos: 1).ConfigureSilo((_, silo) => configure(silo));
        builder.Options.ConfigureFileLogging = false;

        // A shared lease belongs to the cluster that wrote it.
        builder.Options.ClusterId = builder.Options.ServiceId = "stored";
        var cluster = builder.Build();
        await cluster.DeployAsync();
        return cluster;
    }
}
