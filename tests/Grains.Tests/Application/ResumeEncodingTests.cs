using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace LockActors.Grains.Tests;

/// <summary>A resume on its way to a lock grain.</summary>
public sealed class ResumeEncodingTests
{
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(9);

    /// <summary>Where silos cannot relay, the second attempt avoids the gateway of the first by way of a renewal grain.
    /// </summary>
    [Fact]
    public async Task Resume_WhoseFirstAttemptHangs_IsStillAResume()
    {
        var gate = new TaskCompletionSource();
        await using var cluster = await ApplicationCluster.StartAsync(
            [true],
            static silo => silo.Services.PostConfigure<GrainTypeOptions>(static types =>
                types.Interfaces.Remove(typeof(ISiloRouterGrain))),
            client: client => client.AddOutgoingGrainCallFilter(async call =>
            {
                await (call.MethodName == nameof(ILockGrain.RenewAsync) ? gate.Task : Task.CompletedTask);
                await call.Invoke();
            }));
        using var service = new OrleansLockService(cluster.Client);
        var grant = (await service.AcquireAsync("k", Some.LockRequest(1) with { Ttl = Ttl })).Grant!;
        var request = new ResumeRequest(grant.LeaseId, Ttl) { Holder = "bob 2" };
        var first = service.ResumeAsync("k", request).AsTask();

        await service.ResumeAsync("k", request).Soon();

        Assert.Equal("bob 2", (await service.GetAsync("k")).Holder!.Name);
        Assert.Null(RequestContext.Get(ResumeEncoding.Entry));
        gate.SetResult();
        await first.Soon();
    }
}
