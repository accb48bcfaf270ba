using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Waiting with <see cref="OtherSettings"/>. Polls would hide a notification that goes to the wrong channel,
/// so these tests watch a lock at the store, which does not poll.</summary>
public sealed class OtherSettingsWaitTests : OneRedisTestBase
{
    private const string Lock = $"{OtherSettings.KeyPrefix}k";
    private const string Queue = $"{{{Lock}}}:line";

    private int _notifications;

    [RedisTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Release_NotifiesTheFirstProcessInTheQueue(LockMode mode)
    {
        var holder = Rig.Service(OtherSettings.Apply);
        var grant = (await holder.AcquireAsync("k", LockRequests.In(mode))).Grant!;
        using var watch = await WatchAsync();
        var ticket = (await UntilSubscribedAsync("~" + new string('?', 16)))[^16..];
        await (await Rig.OtherDatabaseAsync()).StringSetAsync(Queue, $"1 {ticket} {long.MaxValue / 2}");

        await holder.ReleaseAsync(grant);

        await UntilNotificationsAsync(2);
    }

    [RedisFact]
    public async Task KeyspaceEvents_ReportTheEndOfAThirdPartyHolder()
    {
        await Rig.Server.AskAsync("CONFIG SET notify-keyspace-events KA");
        var database = await Rig.OtherDatabaseAsync();
        await database.StringSetAsync(Lock, "theirs");
        using var watch = await WatchAsync();
        await UntilSubscribedAsync("k");

        await database.KeyDeleteAsync(Lock);

        await UntilNotificationsAsync(2);
    }

    [RedisFact]
    public async Task Waiter_EntersTheQueueOfItsOwnDatabaseAndPrefix()
    {
        var (holder, waiter) = (Rig.Service(OtherSettings.Apply), Rig.Service(OtherSettings.Apply));
        var database = await Rig.OtherDatabaseAsync();
        var grant = await holder.TakeAsync("k", wait: LockRequests.Patience);

        var waiting = waiter.TakeAsync("k", wait: LockRequests.Patience);

        await Poll.UntilAsync(() => database.KeyExistsAsync(Queue), "the queue", LockRequests.Patience);
        await holder.ReleaseAsync(grant);
        Assert.True((await waiting).Token > grant.Token);
    }

    [RedisFact]
    public async Task Lock_InAnotherDatabaseOrUnderAnotherPrefix_IsAnotherLock()
    {
        await Rig.Service(OtherSettings.Apply).TakeAsync("k");

        await Rig.Service(static options => options with { KeyPrefix = OtherSettings.KeyPrefix }).TakeAsync("k");
        await Rig.Service(static options => OtherSettings.Apply(options) with { KeyPrefix = "shop[1]/" })
            .TakeAsync("k");

        Assert.Equal(LockOutcome.Busy, (await Rig.Service(OtherSettings.Apply).TryAsync("k")).Outcome);
    }

    /// <summary>Returns after the watch's first notification, which asks for the initial poll.</summary>
    private async Task<IDisposable> WatchAsync()
    {
        var store = Rig.Store(OtherSettings.Apply);
        await store.WarmAsync();
        var watch = store.WatchOutside("k", () => Interlocked.Increment(ref _notifications))!;
        await UntilNotificationsAsync(1);
        return watch;
    }

    private Task UntilNotificationsAsync(int count) =>
        Poll.UntilAsync(() => Volatile.Read(ref _notifications) >= count, "a notification", LockRequests.Patience / 2);

    /// <returns>The name of the channel that has a subscriber, and that ends with a pattern.</returns>
    private async Task<string> UntilSubscribedAsync(string end)
    {
        RedisResult channels = null!;
        await Poll.UntilAsync(
            async () => (channels = await Plain.ExecuteAsync("PUBSUB", "CHANNELS", $"*/{end}")).Length == 1,
            "the subscription",
            LockRequests.Patience);
        return channels[0].ToString();
    }
}
