using LockActors.Actors;
using LockActors.Redis.Recipes;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Recipes call back on their caller's task scheduler, as a grain needs it.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class RecipeSchedulerTests : OneRedisTestBase
{
    private readonly TaskScheduler _scheduler = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;

    [RedisFact]
    public async Task SharedCache_ComputesOnTheCallersScheduler()
    {
        using var locks = new LocalLockService();
        var cache = new SharedCache(locks, Plain);

        var value = await OnSchedulerAsync(
            () => cache.GetOrCreateAsync("value", _ => Task.FromResult($"{IsOnScheduler}"), LockRequests.Ttl));

        Assert.Equal(bool.TrueString, value);
    }

    [RedisFact]
    public async Task WriteQueue_AppliesEachWriteOnTheCallersScheduler()
    {
        var queue = new WriteQueue(Plain, "writes");
        await queue.EnqueueAsync("first");
        await queue.EnqueueAsync("second");
        List<bool> seen = [];

        await OnSchedulerAsync(() => queue.DrainAsync(new(1), (_, _, _) =>
        {
            seen.Add(IsOnScheduler);
            return Task.CompletedTask;
        }));

        Assert.Equal([true, true], seen);
    }

    /// <summary>As a program of release 0.4 that blocks its user interface thread on them.</summary>
    [RedisFact]
    public async Task Recipes_OnALoopThatRunsNothing_Complete()
    {
        using var locks = new LocalLockService();
        var queue = new WriteQueue(Plain, "blocked");
        await Task.WhenAll(Enumerable.Range(0, 50).Select(number => queue.EnqueueAsync($"{number}")));

        var value = new MessageLoop().Handle(() => new SharedCache(locks, Plain)
            .GetOrCreateAsync("blocked", static _ => Task.FromResult("made"), LockRequests.Ttl));
        var applied = new MessageLoop().Handle(() => queue.DrainAsync(new(1), static (_, _, _) => Task.CompletedTask));

        Assert.Equal(("made", 50), (await value.Soon(), await applied.Soon()));
    }

    private bool IsOnScheduler => TaskScheduler.Current == _scheduler;

    private Task<T> OnSchedulerAsync<T>(Func<Task<T>> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.None, _scheduler).Unwrap();
}
