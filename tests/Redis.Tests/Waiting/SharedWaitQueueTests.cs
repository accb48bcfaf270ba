using System.Collections.Concurrent;
using LockActors.Actors;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Processes that use one Redis directly wait for a lock in one queue. Each service stands for a
/// process.</summary>
public sealed class SharedWaitQueueTests : OneRedisTestBase
{
    private const string Lock = "lock:shared";
    private const string Line = "{lock:shared}:line";

    /// <summary>When these processes are out of the wait queue.</summary>
    private const long Never = long.MaxValue / 2;

    private static readonly LockKey Key = "shared";
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [RedisFact]
    public async Task Locks_ThatAreHandedOver_AreNotReportedAsLost()
    {
        var told = new ConcurrentQueue<string>();
        var services = Enumerable.Range(0, 2).Select(_ => new LocalLockService(new LocalLockOptions
        {
            Store = Rig.Store(),
            Audit = new CallbackLog<SharedWaitQueueTests>((_, line) => told.Enqueue(line)),
        })).ToArray();
        for (var round = 0; round < 6; round++)
        {
            var (first, second) = (services[round % 2], services[(round + 1) % 2]);
            LockKey key = $"handed/{round / 2}";
            var grant = (await first.AcquireAsync(key, LockRequests.New(wait: Minute)).AsTask().Soon()).Grant!;
            var next = second.AcquireAsync(key, LockRequests.New(wait: Minute)).AsTask();
            await first.ReleaseAsync(key, grant.LeaseId);
            await second.ReleaseAsync(key, (await next.Soon()).Grant!.LeaseId);
        }

        foreach (var service in services)
        {
            await service.DisposeAsync();
        }

        Assert.Empty(told);
    }

    /// <summary>Without a queue the one that releases has nearly all: it asks again before other processes hear of
    /// it.</summary>
    [RedisFact]
    public async Task Acquire_ByThreeProcessesAllTheTime_GivesEachItsShare()
    {
        using var end = new CancellationTokenSource();
        var gate = Rig.Service();
        var grant = await gate.TakeAsync(Key);
        var loops = Task.WhenAll(Enumerable.Range(0, 3).Select(_ => LoopAsync(end)));

        // None has a lead by connecting sooner.
        await UntilLineHasAsync(3);
        await gate.ReleaseAsync(grant);
        var holds = await loops;

        Assert.All(holds, mine => Assert.InRange(mine, holds.Sum() / 6, holds.Sum()));
    }

    [RedisFact]
    public async Task Release_ReservesTheLockForTheProcessThatWaitsLongest()
    {
        var holder = Rig.Service();
        var turn = RedisValue.Null;

        // One release in 16 leaves no turn, and on a busy machine it may be over before it is seen.
        await Poll.UntilAsync(ReleaseAsync, "a turn", LockRequests.Patience);

        Assert.Equal("turn:first", turn);

        async Task<bool> ReleaseAsync()
        {
            var grant = await holder.TakeAsync(Key, wait: Minute);
            await Plain.StringSetAsync(Line, $"1 first {Never};2 second {Never}");
            await holder.ReleaseAsync(grant);
            await Poll.UntilAsync(
                async () => (turn = await Plain.StringGetAsync(Lock)) != grant.LeaseId.Reveal(),
                "the release",
                LockRequests.Patience);
            return turn.HasValue;
        }
    }

    /// <summary>Its reservation lasts 300 ms, and then other processes poll.</summary>
    [RedisFact]
    public async Task Release_WhileTheFirstInTheQueueIsDead_GivesTheLockToTheNext()
    {
        var (holder, waiter) = (Rig.Service(), Rig.Service());
        var grant = await holder.TakeAsync(Key, wait: Minute);
        var waiting = waiter.AcquireAsync(Key, LockRequests.New(wait: Minute)).AsTask();
        await UntilLineHasAsync(1);
        await Plain.StringSetAsync(Line, $"1 dead {Never};{await Plain.StringGetAsync(Line)}");

        await holder.ReleaseAsync(grant);

        Assert.Equal(LockOutcome.Granted, (await waiting.Soon()).Outcome);
    }

    [RedisFact]
    public async Task Cancel_OfTheLastWaiter_LeavesTheQueue()
    {
        var (holder, waiter) = (Rig.Service(), Rig.Service());
        await holder.TakeAsync(Key, wait: Minute);
        var request = LockRequests.New(wait: Minute);
        var waiting = waiter.AcquireAsync(Key, request).AsTask();
        await UntilLineHasAsync(1);

        await waiter.CancelAsync(Key, request.Id);

        Assert.Equal(LockOutcome.Ended, (await waiting.Soon()).Outcome);
        await UntilLineHasAsync(0);
    }

    [RedisFact]
    public async Task Try_WithoutAWait_EntersNoQueue()
    {
        var holder = Rig.Service();
        await holder.TakeAsync(Key, wait: Minute);

        Assert.Equal(LockOutcome.Busy, (await Rig.Service().TryAsync(Key)).Outcome);

        Assert.False(await Plain.KeyExistsAsync(Line));
    }

    /// <summary>A reservation excludes third-party clients as a lease does, and they poll again.</summary>
    [RedisFact]
    public async Task Reservation_KeepsThirdPartyClientsOutForAMoment()
    {
        var holder = Rig.Service();
        var grant = await holder.TakeAsync(Key, wait: Minute);
        await Plain.StringSetAsync(Line, $"1 dead {Never};2 dead2 {Never}");

        await holder.ReleaseAsync(grant);

        await Poll.UntilAsync(
            () => Plain.StringSetAsync(Lock, "theirs", Minute, When.NotExists), "a free lock", LockRequests.Patience);
    }

    private Task UntilLineHasAsync(int count) => Poll.UntilAsync(
        async () => (await Plain.StringGetAsync(Line)).ToString().Split(';', StringSplitOptions.RemoveEmptyEntries)
            .Length == count,
        $"{count} processes in line",
        LockRequests.Patience);

    private async Task<int> LoopAsync(CancellationTokenSource end)
    {
        const int Most = 30;
        await using var client = RedisLocks.Create(
            new RedisLeaseOptions { Masters = [Rig.Server.EndPoint], CommandTimeout = TimeSpan.FromSeconds(20) });
        var holds = 0;
        while (!end.IsCancellationRequested)
        {
            await using var handle = await client.AcquireAsync(Key);
            using var work = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
            await work.WaitForNextTickAsync();
            if (++holds == Most)
            {
                await end.CancelAsync();
            }
        }

        return holds;
    }
}
