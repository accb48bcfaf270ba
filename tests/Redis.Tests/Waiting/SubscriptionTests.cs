using LockActors.Actors;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>A store leaves no subscription behind, neither in Redis nor on a connection that the application goes on
/// using. The client library sends nothing to end a subscription that Redis has not confirmed yet.</summary>
public sealed class SubscriptionTests : OneRedisTestBase
{
    private const string AllChannels = "__keyspace@0__:lock:*";
    private const string QueueChannel = "__keyspace@0__:lock:~*";
    private const string KeyChannel = "__keyspace@0__:lock:hot";

    private static readonly LockKey Key = "hot";

    [RedisTheory]
    [InlineData("resp2")]
    [InlineData("resp3")]
    public async Task Watch_ThatEndsBeforeRedisConfirmsIt_IsUnsubscribed(string protocol)
    {
        await using var relay = new WithholdingRelay(Rig.Server);
        await using var connection = await ConnectAsync(relay, $"protocol={protocol}");
        var store = await StoreOverAsync(connection);
        relay.Withhold();

        store.WatchOutside(Key, static () => { })!.Dispose();
        await DeliverAsync(relay, connection);

        await UntilChannelsAsync(KeyChannel, 0);
    }

    [RedisFact]
    public async Task Watch_ThatRedisConfirmsAfterItsTimeout_IsUnsubscribed()
    {
        await using var relay = new WithholdingRelay(Rig.Server);
        await using var connection = await ConnectAsync(relay, "asyncTimeout=1500");
        var store = await StoreOverAsync(connection);
        relay.Withhold();

        var watch = store.WatchOutside(Key, static () => { })!;
        Assert.False(await AnswersAsync(connection));
        watch.Dispose();
        await DeliverAsync(relay, connection);

        await UntilChannelsAsync(KeyChannel, 0);
    }

    /// <summary>The store's first subscription fails, because it opens the connection for subscriptions. The client
    /// library repeats it by itself, as it repeats all subscriptions after a reconnect.</summary>
    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Watch_ThatEndsWhileANewConnectionSubscribes_IsUnsubscribed(bool isReconnect)
    {
        await using var relay = new WithholdingRelay(Rig.Server);
        var store = Rig.Store(options => options with { Masters = [$"{relay.EndPoint},{PatientRedis.Words}"] });
        await store.WarmAsync();
        if (!isReconnect)
        {
            relay.WithholdFrom(KeyChannel);
        }

        var watch = store.WatchOutside(Key, static () => { })!;
        if (isReconnect)
        {
            // The old connection may still repeat its subscription.
            await UntilChannelsAsync(KeyChannel, 1);
            relay.WithholdAfterReconnectFrom(KeyChannel);
            await Plain.ExecuteAsync("CLIENT", "KILL", "TYPE", "pubsub");
        }

        await relay.UntilWithheldAsync(KeyChannel);
        await Plain.ExecuteAsync("CONFIG", "RESETSTAT");
        watch.Dispose();
        relay.Deliver();

        await Poll.UntilAsync(
            async () => (await CommandCounts.ReadAsync(Plain)).Of("unsubscribe") > 0,
            "the end of the subscription",
            LockRequests.Patience);
        await UntilChannelsAsync(KeyChannel, 0);
    }

    [RedisFact]
    public async Task Watch_ThatBeginsBeforeTheLastOneIsUnsubscribed_IsNotified()
    {
        await using var relay = new WithholdingRelay(Rig.Server);
        await using var connection = await ConnectAsync(relay);
        var store = await StoreOverAsync(connection);
        relay.Withhold();
        store.WatchOutside(Key, static () => { })!.Dispose();

        // The first poll is the one that every watch begins with.
        var polls = 0;
        var watch = store.WatchOutside(Key, () => Interlocked.Increment(ref polls))!;
        await DeliverAsync(relay, connection);
        await Plain.PublishAsync(RedisChannel.Literal(KeyChannel), "del");

        await Poll.UntilAsync(() => Volatile.Read(ref polls) == 2, "the notification", LockRequests.Patience);
        watch.Dispose();
        await UntilChannelsAsync(KeyChannel, 0);
    }

    [RedisFact]
    public async Task Dispose_OfAStoreThatHasWaited_LeavesNoSubscriptionOnTheApplicationsConnection()
    {
        var store = await StoreOverAsync(Plain.Multiplexer);
        var watch = store.WatchOutside(Key, static () => { })!;
        ((ILeaseRecallChannel)store).AllowsCachingWithoutServer();
        await UntilChannelsAsync(AllChannels, 3);

        watch.Dispose();
        await ((IAsyncDisposable)store).DisposeAsync();

        await UntilChannelsAsync(AllChannels, 0);
    }

    [RedisFact]
    public async Task Dispose_BeforeRedisConfirmsTheRecallChannel_LeavesNoSubscription()
    {
        await using var relay = new WithholdingRelay(Rig.Server);
        await using var connection = await ConnectAsync(relay);
        var store = await StoreOverAsync(connection);
        relay.Withhold();
        ((ILeaseRecallChannel)store).AllowsCachingWithoutServer();
        await relay.UntilWithheldAsync("lock:~");

        await ((IAsyncDisposable)store).DisposeAsync();
        await DeliverAsync(relay, connection);

        await UntilChannelsAsync(AllChannels, 0);
    }

    /// <summary>A store creates its wait queue on first use, and asks the connection for the database. The second
    /// watch begins within that call, as it could on another thread.</summary>
    [RedisFact]
    public async Task Watches_ThatAreAStoresFirstAndBeginAtOnce_ShareOneChannel()
    {
        var interruption = new ThreadLocal<Action?>();
        var store = await StoreOverAsync(Interposed.BeforeAny(Plain.Multiplexer, (method, _) =>
        {
            if (method == nameof(IConnectionMultiplexer.GetDatabase) && interruption.Value is { } interrupt)
            {
                interruption.Value = null;
                interrupt();
            }

            return null;
        }));
        Task? second = null;
        interruption.Value = () => second = WaitOnceAsync(store);

        await WaitOnceAsync(store);
        await second!;

        Assert.Equal(1, (await Plain.ExecuteAsync("PUBSUB", "CHANNELS", QueueChannel)).Length);
    }

    /// <summary>The client library keeps the handler of a refused subscription, and a later wait subscribes again.
    /// </summary>
    [RedisFact]
    public async Task Dispose_AfterRedisRefusedSubscriptionsForAWhile_LeavesNoHandler()
    {
        var clock = new SimClock();
        var store = await StoreOverAsync(await Rig.ConnectAsync(), clock);
        await Plain.ExecuteAsync("ACL", "SETUSER", "default", "-subscribe");
        await WaitOnceAsync(store);
        await Plain.ExecuteAsync("ACL", "SETUSER", "default", "+subscribe");
        clock.Advance(TimeSpan.FromMilliseconds(5));
        await WaitOnceAsync(store);
        await UntilChannelsAsync(QueueChannel, 1);

        await ((IAsyncDisposable)store).DisposeAsync();

        await UntilChannelsAsync(QueueChannel, 0);
    }

    /// <summary>Redis closes a connection whose channel is forbidden. The client library subscribes once more on the
    /// next one, and gives up when that is refused.</summary>
    [RedisFact]
    public async Task Channels_ThatRedisForbidsForAWhile_AreSubscribedToAgain()
    {
        var clock = new SimClock();
        var store = await StoreOverAsync(await Rig.ConnectAsync(), clock);
        var recalls = (ILeaseRecallChannel)store;
        await Poll.UntilAsync(ListensAsync, "both channels", LockRequests.Patience);

        await Plain.ExecuteAsync("ACL", "SETUSER", "default", "resetchannels");
        await Poll.UntilAsync(HasRefusedAsync, "the refusal", LockRequests.Patience);
        Assert.False(recalls.AllowsCachingWithoutServer());
        await Plain.ExecuteAsync("ACL", "SETUSER", "default", "allchannels");

        await Poll.UntilAsync(ListensAsync, "both channels again", LockRequests.Patience);

        async Task<bool> HasRefusedAsync() =>
            $"{await Plain.ExecuteAsync("INFO", "errorstats")}".Contains("NOPERM", StringComparison.Ordinal);

        async Task<bool> ListensAsync()
        {
            clock.Advance(TimeSpan.FromSeconds(1));
            await WaitOnceAsync(store);
            return recalls.AllowsCachingWithoutServer()
                && (await Plain.ExecuteAsync("PUBSUB", "CHANNELS", QueueChannel)).Length == 2;
        }
    }

    [RedisFact]
    public async Task Watch_AfterRedisRefusedASubscription_SubscribesOnlyAfterAPause()
    {
        var (clock, requests) = (new SimClock(), 0);
        IConnectionMultiplexer connection = await Rig.ConnectAsync();
        await Plain.ExecuteAsync("ACL", "SETUSER", "default", "-subscribe");

        // Redis' own refusal is replayed, so that each wait has its reply before the next one begins.
        var refusal = connection.GetSubscriber().SubscribeAsync(RedisChannel.Literal("probe"), static (_, _) => { });
        Assert.NotNull(await Record.ExceptionAsync(() => refusal));
        var subscriber = Interposed.BeforeAny(connection.GetSubscriber(), (method, arguments) =>
            method == nameof(ISubscriber.SubscribeAsync) && $"{arguments[0]}" == KeyChannel
                && Interlocked.Increment(ref requests) == 1 ? refusal : null);
        var store = await StoreOverAsync(
            Interposed.BeforeAny(
                connection, (method, _) => method == nameof(connection.GetSubscriber) ? subscriber : null),
            clock);

        for (var i = 0; i < 20; i++)
        {
            await WaitOnceAsync(store);
        }

        clock.Advance(TimeSpan.FromMilliseconds(9_999));
        await WaitOnceAsync(store);
        Assert.Equal(1, requests);
        await Plain.ExecuteAsync("ACL", "SETUSER", "default", "+subscribe");
        clock.Advance(TimeSpan.FromMilliseconds(1));
        using var watch = store.WatchOutside(Key, static () => { });
        await UntilChannelsAsync(KeyChannel, 1);
    }

    private static async Task<ConnectionMultiplexer> ConnectAsync(WithholdingRelay relay, string more = "")
    {
        var connection = await ConnectionMultiplexer.ConnectAsync(
            $"{relay.EndPoint},{PatientRedis.Words},abortConnect=false,{more}");
        await UntilAnsweredAsync(connection);
        return connection;
    }

    /// <summary>Completes when Redis has run the withheld requests.</summary>
    private static Task DeliverAsync(WithholdingRelay relay, IConnectionMultiplexer connection)
    {
        relay.Deliver();
        return UntilAnsweredAsync(connection);
    }

    private static Task UntilAnsweredAsync(IConnectionMultiplexer connection) =>
        Poll.UntilAsync(() => AnswersAsync(connection), "an answer", LockRequests.Patience);

    /// <summary>Sends a ping behind the subscriptions, on their connection.</summary>
    private static async Task<bool> AnswersAsync(IConnectionMultiplexer connection) =>
        await Record.ExceptionAsync(() => connection.GetSubscriber().PingAsync()) is null;

    /// <summary>A watch asks for its first poll when Redis has answered the subscription to the wait queue.</summary>
    private static async Task WaitOnceAsync(ILeaseStore store)
    {
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var watch = store.WatchOutside(Key, () => asked.TrySetResult());
        await asked.Task.Soon();
    }

    private async Task<ILeaseStore> StoreOverAsync(IConnectionMultiplexer connection, TimeProvider? time = null)
    {
        var store = Rig.Store(options => options with { Masters = [], Connections = [() => connection] }, time: time);
        await store.WarmAsync();
        return store;
    }

    private Task UntilChannelsAsync(string pattern, int count) => Poll.UntilAsync(
        async () => (await Plain.ExecuteAsync("PUBSUB", "CHANNELS", pattern)).Length == count,
        $"{count} channels named {pattern}",
        LockRequests.Patience);
}
