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

/// <summary>A silo takes over the leases and holder journals that a silo of an earlier release wrote.</summary>
public sealed class StoredTests
{
    private const string Release07 = "59d6daa6";
    private const string Release08 = "f5b215f2";
    private const string StorageName = "leases";

    private static readonly AcquireOptions Patient = new() { Wait = ApplicationCluster.Patience };

    [RedisTheory]
    [InlineData(Release07)]
    [InlineData(Release08)]
    public async Task Holders_InRedis_AreTakenOver(string release)
    {
        await using var redis = await RedisServer.StartAsync();
        await using var plain = await ConnectionMultiplexer.ConnectAsync($"{redis.EndPoint},{PatientRedis.Words}");
        await StoredKeys.LoadAsync(plain.GetDatabase(), release, "leases.redis");
        await StoredKeys.AdoptReplicationIdAsync(plain.GetDatabase());
        await using var store = (IAsyncDisposable)RedisLeaseStores.Create(ReplaceableLockSilo.OptionsFor([redis]));
        await using var cluster = await StartAsync((ILeaseStore)store);

        await AssertTakenOverAsync(cluster, release, "saved-locks.json");
    }

    [Theory]
    [InlineData(Release07)]
    [InlineData(Release08)]
    public async Task Holders_InALeaseFile_AreTakenOver(string release)
    {
        await using var folder = new TempFolder();
        var path = folder.PathOf("locks.db");
        File.Copy(StoredData.PathOf(release, "locks.db"), path);

        // The file was written at the moment at which this clock begins.
        await using var store = new FileLeaseStore(path, new SimClock(), ApplicationCluster.Patience);
        await using var cluster = await StartAsync(store);

        await AssertTakenOverAsync(cluster, release, "saved-locks-file.json");
    }

    [Theory]
    [InlineData(Release07, "hex")]
    [InlineData(Release07, "state.json")]
    [InlineData(Release08, "hex")]
    [InlineData(Release08, "state.json")]
    public async Task Holders_InGrainStorage_AreTakenOver(string release, string format)
    {
        var rows = new RowStorage();
        await using var cluster = await StartAsync(silo =>
        {
            silo.Services.AddKeyedSingleton<IGrainStorage>(StorageName, rows);
            silo.AddLockGrains().StoreIn(StorageName);
        });
        foreach (var key in KeysOf(release))
        {
            var row = StoredValues.Read<LeaseRow>(cluster.Silos[0].ServiceProvider, release, $"row-{key}", format);
            await rows.WriteStateAsync(
                "lockactors", GrainId.Create("lockactors.lease", $"lock/{key}"), new GrainState<LeaseRow>(row));
        }

        await AssertTakenOverAsync(cluster, release, "saved-locks-rows.json");
    }

    private static string[] KeysOf(string release) =>
        release == Release07 ? ["permits", "readers", "writer"] : ["mixed", "fixed"];

    private static async Task AssertTakenOverAsync(InProcessTestCluster cluster, string release, string savedLocks)
    {
        using var service = new OrleansLockService(cluster.Client);
        using var locks = new LockClient(service, new() { CleanupTimeout = ApplicationCluster.Patience });
        var saved = JsonSerializer.Deserialize<SavedLock[]>(StoredData.Read(release, savedLocks))!;
        var handles = await Task.WhenAll(saved.Select(one => locks.TryResumeAsync(one, Patient).AsTask()));

        await (release == Release07
            ? AssertHoldersAsync(service, locks, saved, handles)
            : AssertMixedLimitsAsync(service, locks, handles));
        await Assert.AllAsync(handles.OfType<ILockHandle>(), static async one => Assert.True(await one.ReleaseAsync()));

        // Unknown holders would keep their locks for the stored TTL, which is longer than this wait.
        await Assert.AllAsync(
            KeysOf(release), async key => await (await locks.AcquireAsync(key, Patient)).DisposeAsync());
    }

    private static async Task AssertHoldersAsync(
        OrleansLockService service, LockClient locks, SavedLock[] saved, ILockHandle?[] handles)
    {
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
    }

    /// <summary>Each semaphore has three permits in use. Only one holder of <c>fixed</c> insists on its limit of 2.
    /// </summary>
    private static async Task AssertMixedLimitsAsync(OrleansLockService service, LockClient locks, ILockHandle?[] held)
    {
        Assert.All(held, Assert.NotNull);
        Assert.Equal(LockOutcome.Rejected, (await service.AcquireAsync("fixed", ActorsOnOneStore.Permit(4))).Outcome);
        await using (await locks.AcquireAsync("mixed", Patient with { Limit = 4 }))
        {
            Assert.Equal(LockOutcome.Busy, (await service.AcquireAsync("mixed", ActorsOnOneStore.Permit(4))).Outcome);
        }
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
