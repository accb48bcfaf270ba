using LockActors.Client.Orleans;
using LockActors.Grains.Tests.StoredHolders;
using LockActors.TestKit;
using static LockActors.Grains.Tests.PausingCluster;

namespace LockActors.Grains.Tests;

/// <summary>A re-entrancy scope keeps its holds while its key moves between a grain and a standby.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StandbyScopeTests : IAsyncLifetime
{
    private const string Key = "k";

    private readonly LockRequest _outer = Request() with { ReentrancyScope = ReentrancyScope.New() };
    private readonly LockRequest _inner;

    public StandbyScopeTests() => _inner = _outer with { Id = RequestId.New(), Wait = TimeSpan.Zero };

    private PausingCluster Cluster { get; } = new();

    private OrleansLockService Service => Cluster.Service;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Cluster.DisposeAsync().AsTask();

    [RedisTheory]
    [InlineData(StoreKind.Redis)]
    [InlineData(StoreKind.Redlock)]
    [InlineData(StoreKind.GrainStorage)]
    public async Task Reentry_OfALockThatThePausedSiloHasGranted_IsCountedThereAfterThePause(StoreKind store)
    {
        await Cluster.StartAsync(store);
        var lease = await Cluster.TakeOnAsync(0, Key, _outer);
        Cluster.Pause();
        await Cluster.UntilSwitchedAsync();

        Assert.Equal(lease, (await Service.AcquireAsync(Key, _inner)).Grant?.LeaseId);

        await Cluster.ResumeAsync();
        await AssertFreedByTheLastReleaseAsync(lease);
    }

    [RedisFact]
    public async Task Holds_ThatAStandbyHasGranted_AreReleasedAfterTheKeyHasReturned()
    {
        await Cluster.StartAsync();
        await Service.ReleaseAsync(Key, await Cluster.TakeOnAsync(0, Key));
        Cluster.Pause();
        var lease = (await Service.AcquireAsync(Key, _outer)).Grant!.LeaseId;
        await Service.AcquireAsync(Key, _inner);

        await Cluster.ResumeAsync();

        await AssertFreedByTheLastReleaseAsync(lease);
    }

    private async Task AssertFreedByTheLastReleaseAsync(LeaseId lease)
    {
        Assert.Equal(1, (await Service.ReleaseAsync(Key, lease, _outer.Id)).HoldsLeft);
        Assert.Equal(LockOutcome.Busy, (await Service.AcquireAsync(Key, Request() with { Wait = default })).Outcome);
        Assert.Equal(0, (await Service.ReleaseAsync(Key, lease, _inner.Id)).HoldsLeft);
        Assert.Equal(LockOutcome.Granted, (await Service.AcquireAsync(Key, Request())).Outcome);
    }
}
