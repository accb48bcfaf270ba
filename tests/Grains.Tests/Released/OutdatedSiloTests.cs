using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.Grains.Tests.StoredHolders;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using static LockActors.Grains.Tests.PausingCluster;

namespace LockActors.Grains.Tests;

/// <summary>A silo of release 0.9 frees a re-entered lock despite the holds that a standby has stored. No standby
/// serves a key while such a silo is a member.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class OutdatedSiloTests : IAsyncLifetime
{
    private const string Key = "k";

    private PausingCluster Cluster { get; } = new();

    private int Warnings => Cluster.Log.All.Count(static line => line.Contains("release before 0.10"));

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Cluster.DisposeAsync().AsTask();

    [Fact]
    public async Task Standby_BesideASiloOfRelease09_RefusesTheCallersOfEveryRelease()
    {
        Cluster.SiloOfRelease09 = 0;
        await Cluster.StartAsync(StoreKind.GrainStorage);
        var lease = await Cluster.TakeOnAsync(0, Key);
        var service = ServiceOf<ISiloStandbyGrain>(1);
        var standby = Cluster.GrainsOf(1).GetGrain<ILockGrain>(GrainId.Create(LockGrainTypes.StandbyType, Key));
        RenewCall[] batch = [new() { Key = Key, LeaseId = lease.ToBits(), Ttl = Ttl, IsForStandby = true }];

        Assert.False(await service.PingAsync(wasSilent: false));
        Assert.Null(await service.FindSilentSilosAsync());
        await Assert.ThrowsAsync<SiloUnavailableException>(() => standby.RenewAsync(lease.ToBits(), Ttl).AsTask());
        await Assert.ThrowsAsync<SiloUnavailableException>(
            () => ServiceOf<ILockRenewalGrain>(1).RenewManyAsync(batch).AsTask());
        Assert.Null(Cluster.TableOf(1).Find(Key));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(2)]
    public async Task Cluster_WithASiloOfRelease09_TakesNoDetoursAndSaysWhy(int? web)
    {
        (Cluster.SiloOfRelease09, Cluster.Web) = (2, web);
        await Cluster.StartAsync(StoreKind.GrainStorage);

        var members = (await new OrleansLockMonitor(Cluster.Client, new SimClock()).ClusterAsync()).Members;

        var member = members.Single(member => member.Address == $"{Cluster.Silos[1].SiloAddress}");
        Assert.Equal(
            (false, $"silo {Cluster.Silos[2].SiloAddress.Endpoint} runs a release before 0.10"),
            (member.IsStandbyReady, member.WhyNoStandby));
        Assert.Equal([0], Cluster.ReadyGaugeOf(1));
        Assert.False(Cluster.Router.IsActive);
        Assert.False(RouterOf(1).IsActive);
        Assert.Contains(Cluster.Log.All, static line => line.Contains("uses no standbys", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Standbys_DuringEachRollback_AreOffWithOneWarningAndThenReturn()
    {
        (Cluster.SiloOfRelease09, Cluster.SilosWithStandbys) = (3, 4);
        await Cluster.StartAsync(StoreKind.GrainStorage);
        var admission = Cluster.Silos[1].ServiceProvider.GetRequiredService<StandbyAdmission>();

        for (var rollbacks = 1; rollbacks <= 2; rollbacks++)
        {
            var outdated = await Cluster.AddSiloAsync();

            // The fourth silo only hides its router, so it reports itself too.
            await Poll.UntilAsync(() => Warnings >= 4 * rollbacks, "a warning of each silo", Patience);
            Assert.Equal((false, false), (admission.MayServe, RouterOf(1).IsActive));

            await Cluster.RemoveSiloAsync(outdated);
            await Poll.UntilAsync(() => admission.MayServe && RouterOf(1).IsActive, "the standbys", Patience);
            Assert.Equal(4 * rollbacks, Warnings);
        }

        var lease = await Cluster.TakeOnAsync(0, Key);
        using var service = new OrleansLockService(Cluster.GrainsOf(1));
        Cluster.Pause();
        await Poll.UntilAsync(
            async () =>
            {
                await RouterOf(1).SurveyAsync();
                return RouterOf(1).Detour is not null;
            },
            "the switch to standbys",
            Patience);
        Assert.Equal(RenewOutcome.Renewed, (await service.RenewAsync(Key, lease, Ttl)).Outcome);
    }

    /// <summary>Its silos relay no calls, so a caller of 0.9 asks for the silo of a key, and calls it with a hint.
    /// </summary>
    [Fact]
    public async Task Caller_OfRelease09InACurrentCluster_IsServedByAStandby()
    {
        await Cluster.StartAsync(StoreKind.GrainStorage);
        var lease = await Cluster.TakeOnAsync(0, Key);
        var entry = ServiceOf<ISiloStandbyGrain>(1);

        Cluster.Pause();
        await Poll.UntilAsync(async () => await entry.FindSilentSilosAsync() is [_], "the silent silo", Patience);

        RequestContext.Set(ContextEntries.PlacementHint, Assert.Single(await entry.LocateAsync([Key])));
        var standby = Cluster.GrainsOf(1).GetGrain<ILockGrain>(GrainId.Create(LockGrainTypes.StandbyType, Key));
        Assert.Equal(RenewOutcome.Renewed, (await standby.RenewAsync(lease.ToBits(), Ttl)).Outcome);
        Assert.Equal(ReleaseOutcome.Released, (await standby.ReleaseAsync(lease.ToBits(), requestId: null)).Outcome);
    }

    /// <summary>A client of 0.9 also calls standbys if only its gateway is silent.</summary>
    [Fact]
    public async Task Locate_OfANewKeyWhileNoSiloIsSilent_FirstActivatesItsGrain()
    {
        await Cluster.StartAsync(StoreKind.GrainStorage);

        await ServiceOf<ISiloStandbyGrain>(1).LocateAsync([Key]);

        await Poll.UntilAsync(
            () => Cluster.Calls.Any(static call => call is (false, nameof(ILockGrain.DescribeAsync), _)),
            "the activation",
            Patience);
    }

    private T ServiceOf<T>(int silo)
        where T : IAddressable =>
        Cluster.GrainsOf(silo).GetGrain<T>(GrainId.Create(LockGrainTypes.SiloStandbyType, "0"));

    private LockRouter RouterOf(int silo) => LockRouter.Of(Cluster.GrainsOf(silo).GetGrain<ILockGrain>(Key))!;
}
