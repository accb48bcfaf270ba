using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>What it costs Redis when processes take turns at one lock. Each service here stands for a process. Their
/// clock is paused, so only messages make them poll.</summary>
public sealed class HandOffCostTests : OneRedisTestBase
{
    private const string Lock = "lock:hot";
    private const string Line = "{lock:hot}:line";
    private const string KeyChannel = "__keyspace@0__:lock:hot";

    private static readonly LockKey Key = "hot";
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [RedisFact]
    public async Task HandOff_BetweenProcessesThatTakeTurns_IsOneMessageAndOneScriptAfterTheRelease()
    {
        const int HandOffs = 10;
        var clock = new SimClock();
        using var first = new LocalLockService(new LocalLockOptions { Store = await ListeningStoreAsync() }, clock);
        using var second = new LocalLockService(new LocalLockOptions { Store = await ListeningStoreAsync() }, clock);
        var (holder, waiter) = (first, second);
        var grant = await holder.TakeAsync(Key);

        // Each process learns that the other one waits.
        for (var i = 0; i < 4; i++)
        {
            var next = waiter.TakeAsync(Key, wait: Minute);
            await UntilAsync(() => Plain.KeyExistsAsync(Line), "a waiter");
            await holder.ReleaseAsync(grant);
            await UntilAsync(() => Task.FromResult(HasEndedAMomentLater(next)), "the grant");
            (grant, holder, waiter) = (await next, waiter, holder);
        }

        // The clock may have caused a poll that overtook its message. That message must arrive before the count.
        await HandOffByMessageAsync(2);
        await UntilAsync(async () => !await IsKeyWatchedAsync(), "the end of the watch");
        await Plain.ExecuteAsync("CONFIG", "RESETSTAT");
        await HandOffByMessageAsync(HandOffs);

        // One script enters the wait queue, one releases, and one takes the lock.
        var calls = await CommandCounts.ReadAsync(Plain);
        Assert.Equal(3 * HandOffs, calls.Of("evalsha"));
        Assert.Equal(HandOffs, calls.Of("publish"));
        Assert.Equal(0, calls.Of("subscribe"));

        async Task HandOffByMessageAsync(int times)
        {
            for (var i = 0; i < times; i++)
            {
                var next = waiter.TakeAsync(Key, wait: Minute);
                await UntilAsync(() => WasRefusedAsync(waiter), "a waiter");

                // Tokens come from the wall clock, and one that is too low costs another call.
                clock.StepWall(TimeSpan.FromMilliseconds(1));
                await holder.ReleaseAsync(grant);
                (grant, holder, waiter) = (await next, waiter, holder);
            }
        }

        bool HasEndedAMomentLater(Task task)
        {
            clock.Advance(TimeSpan.FromMilliseconds(1));
            return task.IsCompleted;
        }
    }

    [RedisFact]
    public async Task Watch_ThatBeginsAfterTheMessageOfItsReservation_PollsAtOnce()
    {
        var store = await QueuedStoreAsync();
        var heard = Watch(store, "other", polls: 2);
        var channel = (await Plain.ExecuteAsync("PUBSUB", "CHANNELS", "__keyspace@0__:lock:~*"))[0].ToString();

        await Plain.PublishAsync(RedisChannel.Literal(channel), Lock);
        await Plain.PublishAsync(RedisChannel.Literal(channel), "lock:other");
        await heard.Soon();

        await Watch(store, Key).Soon();
    }

    /// <summary>A third-party client may have taken the lock, and only Redis reports its release.</summary>
    [RedisFact]
    public async Task Watch_WhosePollIsRefused_SubscribesToTheKey()
    {
        var store = await QueuedStoreAsync();
        using var watch = store.WatchOutside(Key, static () => { });

        await store.PlaceAsync(Key, Waiting(3));

        await UntilAsync(IsKeyWatchedAsync, "the subscription");
    }

    private static Task UntilAsync(Func<Task<bool>> condition, string what) =>
        Poll.UntilAsync(condition, what, LockRequests.Patience);

    /// <summary>Reads the memory of the service, and sends nothing to Redis.</summary>
    private static async Task<bool> WasRefusedAsync(LocalLockService service) =>
        (await service.ListAsync(new LockQuery())).Locks is [{ State: LockState.HeldOutside }];

    private static StoreEffect Waiting(int number) => LeaseWrites.Of(number) with { WaitedFor = TimeSpan.Zero };

    /// <summary>Completes when the store has asked for so many polls.</summary>
    private static Task Watch(ILeaseStore store, LockKey key, int polls = 1)
    {
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        store.WatchOutside(key, () => _ = Interlocked.Decrement(ref polls) == 0 && asked.TrySetResult());
        return asked.Task;
    }

    /// <summary>A store whose channel Redis has confirmed. The connection is opened first, because a subscription
    /// fails while its connection is being opened, and the waits until its retry cost one more poll.</summary>
    private async Task<ILeaseStore> ListeningStoreAsync()
    {
        var connection = await Rig.ConnectAsync();
        await UntilAsync(
            async () => await Record.ExceptionAsync(() => connection.GetSubscriber().PingAsync()) is null,
            "the connection for subscriptions");
        var store = Rig.Store(options => options with { Masters = [], Connections = [() => connection] });
        await store.WarmAsync();
        await Watch(store, "first").Soon();
        return store;
    }

    /// <summary>A store that has handed the lock off, and entered the wait queue again without a watch.</summary>
    private async Task<ILeaseStore> QueuedStoreAsync()
    {
        var store = await ListeningStoreAsync();
        var placing = LeaseWrites.Of(1);
        await store.PlaceAsync(Key, placing);
        await Plain.StringSetAsync(Line, $"1 other {long.MaxValue / 2}");
        await store.RemoveAsync(Key, placing with { Verb = StoreVerb.Remove, OldLeftAtMost = TimeSpan.MaxValue });
        await Plain.StringSetAsync(Lock, "theirs", Minute);
        Assert.Equal(StoreRefusalKind.HeldByOther, (await store.PlaceAsync(Key, Waiting(2))).Refusal.Kind);
        return store;
    }

    private async Task<bool> IsKeyWatchedAsync() =>
        (await Plain.ExecuteAsync("PUBSUB", "CHANNELS", KeyChannel)).Length > 0;
}
