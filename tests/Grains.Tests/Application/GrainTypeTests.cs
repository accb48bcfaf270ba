using LockActors.Contracts;
using LockActors.TestKit;
using Orleans.Configuration;

namespace LockActors.Grains.Tests;

/// <summary>How an application tells the grains of LockActors from its own.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class GrainTypeTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_WithAnotherGrainClassNamedLockGrain_FailsWithTheRemedy(bool hostsLocks)
    {
        var error = await Assert.ThrowsAsync<OrleansConfigurationException>(() => ApplicationCluster.StartAsync(
            [hostsLocks],
            static silo => silo.Configure<GrainTypeOptions>(static types => types.AddClass(typeof(LockGrain)))));

        Assert.Contains(typeof(LockGrain).FullName!, error.Message, StringComparison.Ordinal);
        Assert.Contains("[GrainType(\"my-lock\")]", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Start_AfterTheRemedy_ServesLocksUnderTheReleasedGrainType()
    {
        await using var cluster = await ApplicationCluster.StartAsync(
            [true],
            static silo => silo.Configure<GrainTypeOptions>(static types => types.AddClass(typeof(RenamedLockGrain))));
        var grain = cluster.Client.GetGrain<ILockGrain>("k");

        await using var handle = await grain.AcquireAsync();

        Assert.Equal("lock/k", grain.GetGrainId().ToString());
    }

    [Fact]
    public async Task IsLockActorsCall_ExemptsEveryCallOfLockActorsAndNoOther()
    {
        var filter = new TenantFilter();
        await using var cluster = await ApplicationCluster.StartAsync(
            [true, true],
            silo => silo.AddIncomingGrainCallFilter(
                context => context.IsLockActorsCall() ? context.Invoke() : filter.Invoke(context)));
        using var service = new Client.Orleans.OrleansLockService(cluster.Client, time: new SimClock());
        var silo = cluster.Silos[0].SiloAddress.ToParsableString();

        var grant = (await service.AcquireAsync("k", new LockRequest { Id = RequestId.New() })).Grant!;
        await service.RenewManyAsync([new("k", grant.LeaseId, grant.Ttl)]);
        await service.ListAsync(new LockQuery());
        await cluster.Client.GetGrain<ILockWaitsGrain>("k").BlockersOfAsync(Guid.NewGuid(), "");
        await cluster.Client.GetGrain<ILockMonitorGrain>(silo).OverviewAsync();
        await cluster.Client.GetGrain<ISiloSettingsGrain>(silo).GetAsync();

        Assert.Empty(filter.Rejected);
        await Assert.ThrowsAsync<UnauthorizedAccessException>(
            cluster.Client.GetGrain<IHolderGrain>("k").DeactivateAsync);
    }

    /// <summary>Private, so that only the silos of these tests have it.</summary>
    private sealed class LockGrain : Grain, IGrainWithStringKey;

    [GrainType("my-lock")]
    private sealed class RenamedLockGrain : Grain;
}
