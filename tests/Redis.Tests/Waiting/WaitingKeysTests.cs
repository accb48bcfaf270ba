using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>A process that waits for many keys polls each of them. Other calls must not queue behind the
/// polls.</summary>
public sealed class WaitingKeysTests
{
    private const int Keys = 600;
    private const int MostPollsAhead = 128;

    [RedisTheory]
    [InlineData(StoreVerb.Extend)]
    [InlineData(StoreVerb.Place)]
    public async Task Place_OfAFreeKey_OvertakesThePollsOfWaitedKeys(StoreVerb poll)
    {
        await using var rig = await RedisRig.StartAsync();
        await using var relay = new WithholdingRelay(rig.Server);
        var store = await WatchAllAsync(rig, relay);
        var polls = PollAll(store, poll);

        var placing = store.PlaceAsync("free", LeaseWrites.Of(0)).AsTask();
        await UntilSentAsync(relay, "free");

        Assert.InRange(Enumerable.Range(0, Keys).Count(key => IsSent(relay, $"waited/{key}")), 0, MostPollsAhead);
        relay.Deliver();
        Assert.Equal(StoreOutcome.Done, (await placing).Outcome);
        Assert.DoesNotContain(await Task.WhenAll(polls), static reply => reply.Outcome == StoreOutcome.Failed);
    }

    [RedisTheory]
    [InlineData("__keyspace@0__:lock:~????????????????", "lock:waited/599")]
    [InlineData("__keyspace@0__:lock:waited/599", "del")]
    public async Task Poll_OfAKeyThatIsReportedFree_OvertakesTheOtherPolls(string channelPattern, string message)
    {
        await using var rig = await RedisRig.StartAsync();
        await using var relay = new WithholdingRelay(rig.Server);
        var plain = await rig.PlainAsync();
        var store = await WatchAllAsync(rig, relay);
        var polls = PollAll(store, StoreVerb.Extend);

        var channel = (await plain.ExecuteAsync("PUBSUB", "CHANNELS", channelPattern))[0].ToString();
        await plain.PublishAsync(RedisChannel.Literal(channel), message);
        await UntilSentAsync(relay, "waited/599");

        Assert.False(IsSent(relay, "waited/598"));
        relay.Deliver();
        await Task.WhenAll(polls);
    }

    private static async Task<ILeaseStore> WatchAllAsync(RedisRig rig, WithholdingRelay relay)
    {
        var store = rig.Store(options => options with { Masters = [$"{relay.EndPoint},{PatientRedis.Words}"] });
        await store.WarmAsync();
        for (var key = 0; key < Keys; key++)
        {
            Assert.NotNull(store.WatchOutside($"waited/{key}", static () => { }));
        }

        var plain = await rig.PlainAsync();
        await Poll.UntilAsync(
            async () => (await plain.ExecuteAsync("PUBSUB", "CHANNELS", "__keyspace@0__:lock:*")).Length > Keys,
            "the subscriptions",
            LockRequests.Patience);
        relay.Withhold();
        return store;
    }

    private static Task<StoreReply>[] PollAll(ILeaseStore store, StoreVerb verb) =>
    [
        .. Enumerable.Range(0, Keys).Select(key =>
        {
            var effect = LeaseWrites.Of(key + 1) with { Verb = verb, WaitedFor = TimeSpan.FromSeconds(1) };
            return verb == StoreVerb.Place
                ? store.PlaceAsync($"waited/{key}", effect).AsTask()
                : store.ExtendAsync($"waited/{key}", effect with { Ttl = TimeSpan.Zero }).AsTask();
        }),
    ];

    private static bool IsSent(WithholdingRelay relay, string key) =>
        relay.Withheld.Contains($"\nlock:{key}\r", StringComparison.Ordinal);

    private static Task UntilSentAsync(WithholdingRelay relay, string key) =>
        Poll.UntilAsync(() => IsSent(relay, key), $"the call for {key}", LockRequests.Patience);
}
