using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains.Tests;

/// <summary>Grains that wait for a lock while their silo shuts down. Other silos no longer deliver pushed grants to it.
/// </summary>
public sealed class StoppingSiloTests
{
    private static readonly TimeSpan Patience = ApplicationCluster.Patience;

    /// <summary>A waiter that needed its next poll to learn of its grant would take a minute, and its silo would end
    /// before that.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Waiters_OnASiloThatStops_GetTheLockWithoutWaitingForTheirNextPoll(int siloOfTheLock)
    {
        await using var cluster = await ApplicationCluster.StartAsync([true, true]);
        var (healthy, stopping) = (cluster.Silos[0], cluster.Silos[1]);
        var grain = healthy.ServiceProvider.GetRequiredService<IGrainFactory>().GetGrain<ILockGrain>("k");
        var held = await ApplicationCluster.PlacedOnAsync(cluster.Silos[siloOfTheLock], () => grain.AcquireAsync());
        using var service = new OrleansLockService(
            stopping.ServiceProvider.GetRequiredService<IGrainFactory>(),
            new() { PollInterval = TimeSpan.FromMinutes(1) });
        await using var locks = new LockClient(service);
        var tokens = Enumerable.Range(0, 30).Select(number => ApplicationCluster.PlacedOnAsync<FencingToken>(
            stopping, () => UseInGrainAsync(HolderOn(healthy, number), locks, number))).ToList();
        await Poll.UntilAsync(async () => (await grain.DescribeAsync())!.WaiterCount == 30, "waiters", Patience);

        var stopped = cluster.StopAsync(stopping);
        var members = healthy.ServiceProvider.GetRequiredService<IClusterMembershipService>();
        await Poll.UntilAsync(
            () => members.CurrentSnapshot.GetSiloStatus(stopping.SiloAddress).IsTerminating(), "the stop", Patience);
        await held.DisposeAsync();

        Assert.Equal(30, (await Task.WhenAll(tokens).Soon()).Distinct().Count());
        await stopped.Soon();
    }

    private static IHolderGrain HolderOn(Orleans.TestingHost.InProcessSiloHandle caller, int number) =>
        caller.ServiceProvider.GetRequiredService<IGrainFactory>().GetGrain<IHolderGrain>($"{number}");

    /// <summary>The silo ends as soon as its last grain has finished, and Orleans may report that before it delivers
    /// the grain's reply. The grain must have acquired and released the lock by then.</summary>
    private static async ValueTask<FencingToken> UseInGrainAsync(IHolderGrain grain, LockClient locks, int number)
    {
        FencingToken? token = null;
        try
        {
            await HolderGrain.RunAsync(grain, async _ => token = await UseAsync(locks, number));
        }
        catch (SiloUnavailableException) when (token is not null)
        {
            // Only the reply to the test was lost.
        }

        return token!.Value;
    }

    private static async ValueTask<FencingToken> UseAsync(LockClient locks, int number)
    {
        await using var handle = await locks.AcquireAsync("k", new() { Holder = $"{number}", Wait = 5 * Patience });
        return handle.FencingToken;
    }
}
