using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;

namespace LockActors.Grains.Tests;

/// <summary>The gate before the grain calls of an Orleans client.</summary>
public sealed class OrleansGateTests : AcquireGateSuite
{
    protected override async Task WithServiceAsync(Func<ILockService, Task> test)
    {
        await using var cluster = await ApplicationCluster.StartAsync(
            [true], client: client => client.AddOutgoingGrainCallFilter(FilterAsync));
        using var service = new OrleansLockService(cluster.Client, time: Clock);
        await test(service);
    }

    private async Task FilterAsync(IOutgoingGrainCallContext call)
    {
        if (call.MethodName == nameof(ILockGrain.AcquireAsync))
        {
            await HoldBackAsync($"{call.TargetId.Key}");
        }

        await call.Invoke();
    }
}
