using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.Deadlocks;
using LockActors.Grains.Tests.StoredHolders;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using static LockActors.Grains.Tests.PausingCluster;

namespace LockActors.Grains.Tests;

/// <summary>Calls find a way in clusters whose silos differ, and around a connection that is cut.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class DetourTests : IAsyncLifetime
{
    private const string Key = "k";

    private PausingCluster Cluster { get; } = new();

    private OrleansLockService Service => Cluster.Service;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Cluster.DisposeAsync().AsTask();

    /// <param name="caller">The silo of the caller, or null for a client.</param>
    [RedisTheory]
    [InlineData(0, null)]
    [InlineData(0, 1)]
    [InlineData(2, null)]
    [InlineData(2, 2)]
    public async Task Locks_BesideASiloWithoutLockGrains_AreServedWhileASiloHangs(int web, int? caller)
    {
        Cluster.Web = web;
        await Cluster.StartAsync();
        var grains = caller is { } silo ? Cluster.GrainsOf(silo) : Cluster.Client;
        using var service = new OrleansLockService(grains);
        var lease = await Cluster.TakeOnAsync(web == 0 ? 1 : 0, Key);

        Cluster.Pause();

        // The paused silo's part of the grain directory has a random size, so a few keys can all miss it.
        var router = LockRouter.Of(grains.GetGrain<ILockGrain>(Key))!;
        await Poll.UntilAsync(
            async () =>
            {
                var replies = await Task.WhenAll(Enumerable.Range(0, 100)
                    .Select(_ => service.AcquireAsync($"new/{Guid.NewGuid()}", Request()).AsTask()));
                Assert.All(replies, static reply => Assert.Equal(LockOutcome.Granted, reply.Outcome));
                return router.Detour is not null;
            },
            "a key that needs a standby",
            Patience);
        await Poll.UntilAsync(
            async () => await service.RenewManyAsync([new(Key, lease, Ttl)]) is [{ Outcome: RenewOutcome.Renewed }],
            "the renewal",
            Patience);
        Assert.True(router.Detour?.Cluster.UsesStandbys);
    }

    [RedisTheory]
    [InlineData(3)]
    [InlineData(0)]
    public async Task Calls_OfAClientThatIsCutOffFromOneSilo_ReachItsGrains(int silosWithStandbys)
    {
        Cluster.SilosWithStandbys = silosWithStandbys;
        await Cluster.StartAsync();
        var lease = await Cluster.TakeOnAsync(0, Key, Request(LockMode.Upgradeable));
        await Task.WhenAll(Enumerable.Range(0, 30).Select(key => Service.GetAsync($"{key}").AsTask()));
        Cluster.CutClient();
        await Cluster.UntilSwitchedAsync();

        Assert.Equal(RenewOutcome.Renewed, (await Service.RenewAsync(Key, lease, Ttl)).Outcome);
        Assert.Equal(RenewOutcome.Renewed, (await Service.RenewManyAsync([new(Key, lease, Ttl)]))[0].Outcome);
        var upgrade = await Service.AcquireAsync(Key, Request(LockMode.Upgradeable) with { Raises = lease });
        Assert.Equal(upgrade.Grant!.Token, (await Service.GetAsync(Key)).Holder!.Token);
        var waiter = Request();
        var waiting = Service.AcquireAsync(Key, waiter).AsTask();
        await Poll.UntilAsync(() => Cluster.TableOf(0).Get(Key).CallerOf(waiter.Id) is not null, "a waiter", Patience);
        Assert.Equal(ReleaseOutcome.Released, (await Service.ReleaseAsync(Key, lease)).Outcome);
        Assert.Equal(LockOutcome.Granted, (await waiting).Outcome);
        Assert.Contains((await Service.ListAsync(new())).Locks, static found => found.Key == Key);
        Assert.Equal(CancelOutcome.Unknown, await Service.CancelAsync(Key, RequestId.New()));
        Assert.Equal(RevokeOutcome.Revoked, await Service.RevokeAsync(Key));
        Assert.DoesNotContain(Cluster.Calls, static call => call.IsAtStandby);
    }

    /// <summary>An entry would look their grains up in the directory, a part of which hangs.</summary>
    [RedisFact]
    public async Task Calls_BesideASilentSiloWithoutStandbys_KeepTheirWaysExceptForBatches()
    {
        Cluster.SilosWithStandbys = 0;
        await Cluster.StartAsync();
        var held = await Task.WhenAll(Enumerable.Range(0, 30).Select(async number =>
            new LeaseRenewal($"k{number}", await Cluster.TakeOnAsync(1 + (number % 2), $"k{number}"), Ttl)));
        await Task.WhenAll(Enumerable.Range(0, 30).Select(key => Service.GetAsync($"{key}").AsTask()));

        Cluster.Pause();

        await Poll.UntilAsync(
            async () =>
            {
                await Cluster.Router.SurveyAsync();
                return Cluster.Log.All.Any(static line => line.Contains("because DisableStandbys()"));
            },
            "the warning",
            Patience);
        Assert.Null(Cluster.Router.Detour);
        Assert.All(await Service.RenewManyAsync(held), static one => Assert.Equal(RenewOutcome.Renewed, one.Outcome));
    }

    [RedisFact]
    public async Task DeadlockDetection_OnADetour_ReachesTheGrain()
    {
        await Cluster.StartAsync();
        var lease = await Cluster.TakeOnAsync(0, Key);
        var waiter = Request() with { Hold = TimeSpan.Zero };
        await Service.AcquireAsync(Key, waiter);
        Cluster.Pause();
        await Cluster.UntilSwitchedAsync();
        await Service.RenewAsync(Key, lease, Ttl);
        await Service.AcquireAsync(Key, waiter);
        IWaitGraph graph = Service;

        await graph.NoteAsync(new(Key, lease), new("other", "request", default), Patience, default);

        AwaitedLock awaited = new(Key, $"{waiter.Id}", default);
        await Poll.UntilAsync(
            async () => await graph.BlockersOfAsync(awaited, waiter.Id, default) is [{ Awaits: [_] }],
            "the noted wait",
            Patience);
    }

    [Fact]
    public async Task Locks_OfASiloThatIsCutOffFromTheStore_AreServedByStandbysUntilItIsBack()
    {
        await Cluster.StartAsync(StoreKind.GrainStorage);
        var lease = await Cluster.TakeOnAsync(0, Key);

        Cluster.IsStoreCut = true;

        await Poll.UntilAsync(
            async () => (await Service.RenewAsync(Key, lease, Ttl)).Outcome == RenewOutcome.Renewed, "it", Patience);
        Assert.Equal([Cluster.Silos[0].SiloAddress], Cluster.Router.Detour!.Cluster.CutOff);
        await Cluster.ResumeAsync();
        Assert.Equal(ReleaseOutcome.Released, (await Service.ReleaseAsync(Key, lease)).Outcome);
    }

    [Fact]
    public async Task Release_AtASiloThatIsCutOffFromTheStore_IsRepeatedAtAStandby()
    {
        await Cluster.StartAsync(StoreKind.GrainStorage);
        var request = Request();
        var lease = await Cluster.TakeOnAsync(0, Key, request);
        Cluster.IsStoreCut = true;

        Assert.Equal(ReleaseOutcome.Released, (await Service.ReleaseAsync(Key, lease, request.Id)).Outcome);

        Assert.Equal(LockOutcome.Granted, (await Service.AcquireAsync(Key, Request())).Outcome);
    }

    [RedisFact]
    public async Task Store_ThatNoSiloReaches_StartsNoDetour()
    {
        // The renewal waits for this timeout. The calls before it are retried if they exceed it.
        Cluster.CommandTimeout = TimeSpan.FromSeconds(5);
        await Cluster.StartAsync();
        var lease = await Cluster.TakeOnAsync(0, Key);
        await Cluster.Masters[0].FreezeAsync();

        Assert.Equal(RenewOutcome.Unavailable, (await Service.RenewAsync(Key, lease, Ttl)).Outcome);
        for (var surveys = 0; surveys < 6; surveys++)
        {
            await Cluster.Router.SurveyAsync();
            Assert.Empty(Cluster.Router.Detour?.Cluster.CutOff ?? []);
        }

        await Cluster.Masters[0].ThawAsync();
    }

    [RedisFact]
    public async Task Relay_OfACallToAnotherGrain_IsRefused()
    {
        await Cluster.StartAsync();
        var references = Cluster.Silos[0].ServiceProvider.GetRequiredService<StandbyReferences>();
        var relay = references.CreateRelay(references.ServiceOn<ISiloRouterGrain>(Cluster.Silos[1].SiloAddress), null);
        var management = Cluster.Client.GetGrain<IManagementGrain>(0).GetGrainId();

        await Assert.ThrowsAsync<ArgumentException>(
            () => references.Get<IManagementGrain>(management, relay).GetHosts());
    }
}
