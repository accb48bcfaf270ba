using LockActors.Client;
using LockActors.Contracts;
using LockActors.TestKit;
using LockActors.Wire;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains.Tests;

/// <summary>Grains wait at the lock grain, which shows them and serves them in order of arrival.</summary>
public sealed class GrainOrderTests : IAsyncLifetime
{
    private static readonly AcquireOptions Write = new() { Wait = TimeSpan.FromMinutes(5) };

    private readonly List<Task<ILockHandle>> _waits = [];
    private ApplicationCluster _cluster = null!;

    private ILockGrain Lock => _cluster.Client.GetGrain<ILockGrain>("k");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Grains_OnTwoSilos_AreShownAndServedInOrderOfArrival()
    {
        await StartAsync();
        for (var count = 1; count <= 20; count++)
        {
            await AskAsync(silo: count < 20 ? 0 : 1);
            await UntilWaitingAsync(count);
        }

        Assert.Equal(
            Enumerable.Range(1, 20).Select(static number => $"holder/{number}"),
            (await Lock.DescribeAsync())!.Waiters.Select(static waiter => waiter.Name));
        await ReleaseInOrderAsync();
    }

    [Fact]
    public async Task Reader_BehindAGrainThatWaitsToWrite_DoesNotPassIt()
    {
        await StartAsync();
        await AskAsync(silo: 0);
        await UntilWaitingAsync(1);
        await AskAsync(silo: 0, Write with { Mode = LockMode.Shared });
        await UntilWaitingAsync(2);

        await ReleaseInOrderAsync();
    }

    /// <summary>The holder has one of its silo's 32 slots.</summary>
    [Fact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Grains_BeyondTheSlotsOfTheirSilo_AreCountedAndServedInOrder()
    {
        var (grains, queued) = (40, 31);
        await StartAsync();
        for (var count = 1; count <= grains; count++)
        {
            await AskAsync(silo: 0, count == grains ? Write with { Mode = LockMode.Shared } : Write);
            await UntilQueuedAsync(Math.Min(count, queued));
        }

        await UntilWaitingAsync(grains);

        var shown = (await Lock.DescribeAsync())!;
        Assert.Equal((queued, grains - queued), (shown.Waiters.Length, shown.WaitingOnSilos));
        Assert.Equal(grains - queued, LockItem.Of(shown.ToSnapshot()).ToSnapshot().WaitingOnSilos);
        for (var left = grains - 1; left >= 0; left--)
        {
            Assert.Equal(0, await ReleaseNextAsync());
            await Task.WhenAny(_waits).Soon();
            await UntilQueuedAsync(Math.Min(left, queued));
        }

        await UntilWaitingAsync(0);
    }

    [Theory]
    [InlineData(LockMode.Shared, 0, 60)]
    [InlineData(LockMode.Semaphore, 50, 50)]
    [InlineData(LockMode.Upgradeable, 0, 1)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Grains_InEveryMode_WaitOnTheirSiloAndStillFillTheLock(LockMode mode, int limit, int holders)
    {
        var (grains, queued) = (60, 31);
        await StartAsync();
        for (var count = 1; count <= grains; count++)
        {
            await AskAsync(silo: 0, Write with { Mode = mode, Limit = limit });
        }

        await UntilWaitingAsync(grains);
        Assert.Equal(queued, (await Lock.DescribeAsync())!.Waiters.Length);
        await ReleaseNextAsync();

        await Poll.UntilAsync(
            () => Task.FromResult(_waits.Count(static wait => wait.IsCompletedSuccessfully) == holders),
            $"{holders} holders",
            ApplicationCluster.Patience);
        while (_waits.Count > 0)
        {
            await ReleaseNextAsync();
        }
    }

    /// <summary>In release 0.5, such a grain waited on its silo, and never met the full queue.</summary>
    [Fact]
    public async Task Grain_ThatFindsTheQueueFull_TimesOutOrIsServedInsteadOfBeingRejected()
    {
        await StartAsync(maxWaiters: 0);
        await AskAsync(silo: 0, new() { Wait = TimeSpan.FromMilliseconds(300) });

        await Assert.ThrowsAsync<LockTimeoutException>(() => _waits[1].Soon());

        await AskAsync(silo: 0);
        _waits.RemoveAt(1);
        await ReleaseInOrderAsync();
    }

    [Fact]
    public async Task Grains_ThatFillTheQueue_LeaveRoomForAnotherSilo()
    {
        await StartAsync(maxWaiters: 2);
        foreach (var (earlier, silo) in ((int[])[0, 0, 1]).Index())
        {
            await AskAsync(silo);
            await UntilQueuedAsync(earlier + 1);
        }

        await ReleaseInOrderAsync();
    }

    /// <summary>Starts two silos, and lets grain 0 on the first one hold the lock.</summary>
    private async Task StartAsync(int maxWaiters = 1024)
    {
        _cluster = await ApplicationCluster.StartAsync(
            [true, true],
            silo => silo.Configure<LockGrainOptions>(
                options => options.Limits = options.Limits with { MaxWaiters = maxWaiters }));
        await AskAsync(silo: 0);
        await _waits[0].Soon();
    }

    /// <summary>Lets the next grain begin to wait.</summary>
    private async Task AskAsync(int silo, AcquireOptions? options = null)
    {
        var grain = _cluster.Client.GetGrain<IHolderGrain>($"{_waits.Count}");
        _waits.Add(await ApplicationCluster.PlacedOnAsync<Task<ILockHandle>>(
            _cluster.Silos[silo],
            () => new(HolderGrain.RunAsync(grain, services => ValueTask.FromResult(
                services.GetRequiredService<IGrainFactory>().GetGrain<ILockGrain>("k")
                    .AcquireAsync(options ?? Write, default).AsTask())))));
    }

    private Task UntilWaitingAsync(int count) => Poll.UntilAsync(
        async () => (await Lock.DescribeAsync())!.WaiterCount == count,
        $"{count} waiters",
        ApplicationCluster.Patience);

    private Task UntilQueuedAsync(int count) => Poll.UntilAsync(
        async () => (await Lock.DescribeAsync())!.Waiters.Length == count,
        $"{count} requests in the queue",
        ApplicationCluster.Patience);

    private async Task ReleaseInOrderAsync()
    {
        while (_waits.Count > 0)
        {
            Assert.Equal(0, await ReleaseNextAsync());
        }
    }

    /// <summary>Releases the lock of the next holder, and returns how many grains it has passed.</summary>
    private async Task<int> ReleaseNextAsync()
    {
        var granted = await Task.WhenAny(_waits).Soon();
        var passed = _waits.IndexOf(granted);
        _waits.RemoveAt(passed);
        Assert.True(await (await granted).ReleaseAsync());
        return passed;
    }
}
