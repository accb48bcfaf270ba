using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using static LockActors.Grains.Tests.PausingCluster;

namespace LockActors.Grains.Tests;

/// <summary>A grain gets the calls of a request that a standby has served. The tests make those calls themselves.
/// </summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class RepeatedCallsTests : IAsyncLifetime
{
    private const string Key = "k";

    private PausingCluster Cluster { get; } = new();

    private ILockGrain Grain => Cluster.Client.GetGrain<ILockGrain>(Key);

    private int Connected =>
        Cluster.TableOf(0).Get(Key).Snapshot(withWaiters: true).Waiters.Count(static waiter => waiter.Connected);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Cluster.DisposeAsync().AsTask();

    [RedisFact]
    public async Task Detach_InEveryMode_AlsoReachesAWaiterWithoutAnObserver()
    {
        await Cluster.StartAsync();
        await Cluster.TakeOnAsync(0, Key);
        using var transport = new OrleansTransport(Cluster.Client, new(), new SimClock());

        foreach (var call in Enum.GetValues<LockMode>().Select(CallOf))
        {
            Assert.Equal((LockOutcome.Queued, 1), ((await Grain.AcquireAsync(call)).Outcome, Connected));
            await new RepeatedCalls(transport, Key).DetachAsync(call);
            await Poll.UntilAsync(() => Connected == 0, "the detached waiter", Patience / 2);
        }
    }

    [RedisFact]
    public async Task Detach_ThatOvertakesItsCall_AppliesUntilTheNextCall()
    {
        await Cluster.StartAsync();
        await Cluster.TakeOnAsync(0, Key);
        using var transport = new OrleansTransport(Cluster.Client, new(), new SimClock());
        var silo = Cluster.Silos[0].ServiceProvider.GetRequiredService<LockGrainServices>();
        var call = CallOf(LockMode.Exclusive);

        await new RepeatedCalls(transport, Key).DetachAsync(call);
        await Poll.UntilAsync(() => silo.ServedElsewhere.Contains(call.Ask), "its arrival", Patience);

        Assert.Equal((LockOutcome.Queued, 0), ((await Grain.AcquireAsync(call)).Outcome, Connected));
        Assert.Equal((LockOutcome.Queued, 1), ((await Grain.AcquireAsync(call with { Ask = 9 })).Outcome, Connected));
    }

    [RedisFact]
    public async Task TryAcquire_OfARequestThatWasServedElsewhere_DoesNotCountAsRefused()
    {
        await Cluster.StartAsync();
        await Cluster.TakeOnAsync(0, Key);
        var call = CallOf(LockMode.Exclusive) with { Wait = default };

        ServedElsewhereEncoding.Mark(call.RequestId, cluster: null);
        Assert.Equal(LockOutcome.Busy, (await Grain.AcquireAsync(call)).Outcome);
        Assert.Equal(LockOutcome.Busy, (await Grain.AcquireAsync(call with { RequestId = Guid.NewGuid() })).Outcome);

        var report = await new OrleansLockMonitor(Cluster.Client).ContentionAsync();
        Assert.Equal(1, Assert.Single(report.Families).Failures!.Refused);
    }

    private static AcquireCall CallOf(LockMode mode) => new()
    {
        RequestId = Guid.NewGuid(),
        Ask = 1 + (int)mode,
        Mode = mode,
        Limit = Request(mode).Limit,
        Ttl = Ttl,
        Wait = Patience,
    };
}
