using LockActors.Actors;
using LockActors.Contracts;
using LockActors.Grains.Tests.RoundTrips;
using LockActors.Grains.Tests.StoredHolders;
using LockActors.Redis;
using LockActors.Sqlite;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>A client of a silo caches a lease, and a process without a server wants the lock. The silo's clock stands
/// still, so it recalls the lease only if the store tells it to.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class RecallByAnotherServiceTests : IAsyncLifetime
{
    private static readonly LockKey Key = "cached";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly Stack<IAsyncDisposable> _owned = [];
    private readonly List<RedisServer> _masters = [];
    private readonly TempFolder _folder = new();
    private readonly RecallObserver _client = new();
    private InProcessTestCluster? _cluster;

    public static TheoryData<StoreKind, bool> Setups => new()
    {
        { StoreKind.Redis, false }, { StoreKind.Redis, true },
        { StoreKind.Redlock, false }, { StoreKind.Redlock, true },
        { StoreKind.File, false }, { StoreKind.File, true },
    };

    private ILockGrain Grain => _cluster!.Client.GetGrain<ILockGrain>(Key.Value);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await (_cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
        while (_owned.TryPop(out var part))
        {
            await part.DisposeAsync();
        }

        await _folder.DisposeAsync();
    }

    [RedisTheory]
    [MemberData(nameof(Setups))]
    public async Task Try_OfAnotherService_RecallsTheLease(StoreKind store, bool knowsTheLease)
    {
        await CacheAsync(store);
        using var other = await StartOtherAsync(store, TimeProvider.System, knowsTheLease);

        // The first recalls may precede the silo's subscription.
        await Poll.UntilAsync(
            async () => !(await TryAsync(other)).IsGranted && _client.Recalled.IsCompleted, "the recall", Patience);
    }

    [RedisTheory]
    [MemberData(nameof(Setups))]
    public async Task Try_OfAnotherService_WaitsForTheRecalledLease(StoreKind store, bool knowsTheLease)
    {
        var lease = await CacheAsync(store);
        var clock = new SimClock();
        using var other = await StartOtherAsync(store, clock, knowsTheLease);

        var trying = TryAsync(other);
        await Poll.UntilAsync(() => HasNoStoreCall(other), "the first attempt", Patience);
        await Grain.ReleaseAsync(lease);
        clock.Advance(0.01);

        Assert.Equal(LockOutcome.Granted, (await trying).Outcome);
    }

    /// <summary>Only here is the silo subscribed as soon as it has granted the lease.</summary>
    [Fact]
    public async Task Revoke_ThroughAnotherServiceOfALeaseFile_RecallsTheLease()
    {
        await CacheAsync(StoreKind.File);
        using var other = await StartOtherAsync(StoreKind.File, new SimClock(), knowsTheLease: false);

        Assert.Equal(RevokeOutcome.Revoked, await other.RevokeAsync(Key));

        await _client.Recalled.Soon();
    }

    private static Task<AcquireReply> TryAsync(LocalLockService service) =>
        service.AcquireAsync(Key, new() { Id = RequestId.New() }).AsTask().Soon();

    private static bool HasNoStoreCall(LocalLockService service)
    {
        var actor = service.Table.Get(Key);
        lock (ActorFields.TurnOf(actor))
        {
            return !ActorFields.MachineOf(actor).IsChanging;
        }
    }

    private async Task<Guid> CacheAsync(StoreKind kind)
    {
        var store = await OpenAsync(kind);
        _cluster = PatientCluster.InProcessBuilder(1).ConfigureSilo((_, silo) =>
        {
            silo.Services.AddKeyedSingleton<TimeProvider>(TimeProviderNames.Grains, new SimClock());
            silo.AddLockGrains(options => options.Store = store);
        }).Build();
        await _cluster.DeployAsync();

        var observer = _cluster.Client.CreateObjectReference<ILockObserver>(_client);
        var grant = (await Grain.AcquireAsync(new AcquireCall { Observer = observer, MayKeep = true })).Grant!;
        Assert.True(grant.MayKeep);

        // A cached lease is short, and must not expire during the test.
        await Grain.RenewAsync(grant.LeaseId, TimeSpan.FromMinutes(5));
        return grant.LeaseId;
    }

    private async Task<LocalLockService> StartOtherAsync(StoreKind kind, TimeProvider time, bool knowsTheLease)
    {
        var service = new LocalLockService(new() { Store = await OpenAsync(kind) }, time);
        await service.GetAsync(knowsTheLease ? Key : "another");
        return service;
    }

    private async Task<ILeaseStore> OpenAsync(StoreKind kind)
    {
        while (_masters.Count < kind switch { StoreKind.Redis => 1, StoreKind.Redlock => 3, _ => 0 })
        {
            _masters.Add(await RedisServer.StartAsync());
            _owned.Push(_masters[^1]);
        }

        var store = kind == StoreKind.File
            ? new FileLeaseStore(_folder.PathOf("locks.db"), new SimClock(), Patience)
            : RedisLeaseStores.Create(ReplaceableLockSilo.OptionsFor(_masters), LivedTimeProvider.Instance);
        _owned.Push((IAsyncDisposable)store);
        await Poll.UntilAsync(async () => await store.CheckAsync("spare") is null, "the store", Patience);
        return store;
    }
}
