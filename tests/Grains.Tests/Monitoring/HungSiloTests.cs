using System.Collections.Concurrent;
using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.Grains.Tests.StoredHolders;
using LockActors.Monitoring;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using static LockActors.Grains.Tests.PausingCluster;

namespace LockActors.Grains.Tests;

/// <summary>What operators learn about a silo that hangs, and about one that is only slow.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class HungSiloTests : IAsyncLifetime
{
    private const string Key = "k";

    private readonly SimClock _clock = new();

    private PausingCluster Cluster { get; } = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Cluster.DisposeAsync().AsTask();

    [RedisTheory]
    [InlineData(3, null)]
    [InlineData(0, "DisableStandbys() or the setting Standby has turned them off")]
    public async Task Cluster_WithAHungSilo_SaysWhetherStandbysServeIt(int withStandbys, string? whyNot)
    {
        Cluster.SilosWithStandbys = withStandbys;
        await Cluster.StartAsync();
        Cluster.Pause();

        var cluster = await new OrleansLockMonitor(Cluster.GrainsOf(1), _clock).ClusterAsync().AsTask()
            .WaitAsync(Patience);

        var hung = Assert.Single(cluster.Members, member => member.Address == $"{Cluster.Silos[0].SiloAddress}");
        Assert.Equal((false, whyNot is null, whyNot), (hung.Answered, hung.IsServedByStandbys, hung.WhyUnserved));
        Assert.Equal(2, cluster.Members.Count(static member => member is { Answered: true, IsServedByStandbys: null }));
    }

    [Fact]
    public async Task FirstLook_AtSilosThatAreSlowButAnswerPings_MissesNone()
    {
        var (arrived, gate) = (0, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        await Cluster.StartAsync(StoreKind.GrainStorage, silo => silo.AddIncomingGrainCallFilter(async call =>
        {
            if (call.InterfaceMethod?.DeclaringType?.Name is nameof(ILockMonitorGrain) or nameof(ILockIndexGrain))
            {
                Interlocked.Increment(ref arrived);
                await gate.Task;
            }

            await call.Invoke();
        }));
        var monitor = new OrleansLockMonitor(Cluster.GrainsOf(1), _clock);
        using var service = new OrleansLockService(Cluster.GrainsOf(1), time: _clock);
        var (cluster, overview) = (monitor.ClusterAsync().AsTask(), monitor.OverviewAsync().AsTask());
        var page = service.ListAsync(new()).AsTask();
        await Poll.UntilAsync(() => Volatile.Read(ref arrived) >= 9, "the calls", Patience);

        _clock.Advance(5);
        gate.SetResult();

        Assert.All((await cluster).Members, static member => Assert.True(member.Answered));
        Assert.Null((await overview).Unreachable);
        Assert.Empty((await page).Unreachable);
    }

    [Fact]
    public async Task FirstLook_WhoseCallsExceedOrleansOwnTimeout_AsksAgain()
    {
        var asked = new ConcurrentDictionary<string, bool>();
        await Cluster.StartAsync(StoreKind.GrainStorage, silo => silo.AddOutgoingGrainCallFilter(call =>
            call.MethodName == nameof(ILockMonitorGrain.OverviewAsync) && asked.TryAdd($"{call.TargetId.Key}", true)
                ? throw new TimeoutException("Response did not arrive on time")
                : call.Invoke()));

        var overview = await new OrleansLockMonitor(Cluster.GrainsOf(1), _clock).OverviewAsync();

        Assert.Equal((3, null), (asked.Count, overview.Unreachable));
    }

    [Fact]
    public async Task Holder_InASilo_IsShownWithThatSilo()
    {
        await Cluster.StartAsync(StoreKind.GrainStorage, static silo => silo.Services.AddLockClient().UseOrleans());
        await Cluster.Service.ReleaseAsync(Key, await Cluster.TakeOnAsync(1, Key));
        var client = Cluster.Silos[0].ServiceProvider.GetRequiredService<ILockClient>();

        await using var handle = await client.AcquireAsync(Key);

        Assert.Equal($"{Cluster.Silos[0].SiloAddress}", (await Cluster.Service.GetAsync(Key)).Holder!.Silo);
    }

    [Fact]
    public async Task Lease_OfAHungSiloThatBlocksAWaiter_IsCountedAsExpiredAtItsStandby()
    {
        await Cluster.StartAsync(
            StoreKind.GrainStorage,
            silo => silo.Services.AddKeyedSingleton<TimeProvider>(TimeProviderNames.Grains, _clock));
        _clock.Advance(1);
        await Cluster.TakeOnAsync(0, Key, Request() with { Ttl = TimeSpan.FromSeconds(10) });
        _clock.Advance(1);

        // A silo that still reaches the storage counts the expiry itself, and clears the row.
        Cluster.IsStoreCut = true;
        Cluster.Pause();
        await Cluster.UntilSwitchedAsync();
        var waiting = Cluster.Service.AcquireAsync(Key, Request()).AsTask();
        await Poll.UntilAsync(
            async () => await Cluster.Service.GetAsync(Key) is { WaiterCount: 1, Holder: not null },
            "the waiter",
            Patience);

        _clock.Advance(11);

        Assert.Equal(LockOutcome.Granted, (await waiting).Outcome);
        var overview = await new OrleansLockMonitor(Cluster.Client, new SimClock()).OverviewAsync();
        Assert.Equal(new LossCounts(1, 0, 0), overview.Losses);
    }
}
