using LockActors.Actors;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>A reply reaches a command that it does not answer. None of them counts.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class MismatchedReplyTests : IAsyncLifetime
{
    private const int Keys = 200;

    private readonly List<ReplyShiftingProxy> _proxies = [];
    private readonly List<ConnectionMultiplexer> _shared = [];
    private RedisRig _rig = null!;

    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is null)
        {
            _rig = await RedisRig.StartAsync(masters: 3);
            _proxies.AddRange(_rig.Servers.Select(ReplyShiftingProxy.Before));
        }
    }

    public async Task DisposeAsync()
    {
        _shared.ForEach(static connection => connection.Dispose());
        foreach (var proxy in _proxies)
        {
            await proxy.DisposeAsync();
        }

        if (_rig is not null)
        {
            await _rig.DisposeAsync();
        }
    }

    [RedisTheory]
    [InlineData(1, true, false)]
    [InlineData(1, false, false)]
    [InlineData(3, true, false)]
    [InlineData(3, false, false)]
    [InlineData(1, true, true)]
    [InlineData(1, false, true)]
    public async Task Place_WhenRepliesAreShifted_NeverTakesAKeyThatIsHeld(int masters, bool swallow, bool shared)
    {
        var store = StoreBehindProxies(masters, shared);
        await HoldEverySecondKeyAsync(masters);
        await store.WarmAsync();

        var placing = Enumerable.Range(0, Keys)
            .Select(i => store.PlaceAsync(KeyOf(i), LeaseWrites.Of(i)).AsTask()).ToList();
        _proxies.ForEach(proxy => proxy.Shift(swallow));
        var more = Enumerable.Range(0, Keys).Select(i => store.PlaceAsync(KeyOf(i), LeaseWrites.Of(i)).AsTask());
        var replies = await Task.WhenAll([.. placing, .. more]);

        Assert.Contains(_proxies, proxy => proxy.Shifted > 0);
        Assert.Empty(replies.Where((reply, at) => at % 2 == 1 && reply.Outcome == StoreOutcome.Done));
    }

    [RedisTheory]
    [InlineData(1, false)]
    [InlineData(3, false)]
    [InlineData(1, true)]
    [InlineData(3, true)]
    public async Task Place_AfterShiftedReplies_GoesOverANewConnection(int masters, bool shared)
    {
        var store = StoreBehindProxies(masters, shared);
        await store.WarmAsync();
        var before = _proxies.Take(masters).Select(proxy => proxy.Connections).ToList();

        _proxies.ForEach(proxy => proxy.Shift(swallow: true));
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(i => store.LoadAsync(KeyOf(i)).AsTask()));

        var tries = 0;
        await Poll.UntilAsync(
            async () => (await store.PlaceAsync($"after/{++tries}", LeaseWrites.Of(1))).Outcome == StoreOutcome.Done,
            "a placing over a connection whose replies are in step",
            LockRequests.Patience);

        // Two votes are enough for the placing; the third master may need a moment more.
        await Poll.UntilAsync(
            () => before.Zip(_proxies).All(static pair => pair.Second.Connections > pair.First),
            "a new connection to each",
            LockRequests.Patience);
    }

    /// <summary>Where calls come one by one, the reply to one comes only with the next one: after its time is
    /// over.</summary>
    [RedisTheory]
    [InlineData(1, false)]
    [InlineData(3, false)]
    [InlineData(1, true)]
    [InlineData(3, true)]
    public async Task Place_WhenWrongRepliesComeLate_GoesOverANewConnectionToo(int masters, bool shared)
    {
        var store = StoreBehindProxies(masters, shared, TimeSpan.FromMilliseconds(250));
        await store.WarmAsync();
        var before = _proxies.Take(masters).Sum(static proxy => proxy.Connections);

        _proxies.ForEach(proxy => proxy.Shift(swallow: true));

        var tries = 0;
        await Poll.UntilAsync(
            async () => (await store.PlaceAsync($"after/{++tries}", LeaseWrites.Of(1))).Outcome == StoreOutcome.Done,
            "a placing over a connection whose replies are in step",
            LockRequests.Patience);
        Assert.True(_proxies.Take(masters).Sum(static proxy => proxy.Connections) > before);
    }

    /// <param name="masters">How many.</param>
    /// <param name="shared">Whether the connections are the application's, which the store cannot replace.</param>
    /// <param name="timeout">How long a command may take. Default: 2 s.</param>
    private ILeaseStore StoreBehindProxies(int masters, bool shared, TimeSpan? timeout = null)
    {
        var endPoints = _proxies.Take(masters).Select(proxy => proxy.EndPoint).ToList();
        return _rig.Store(options =>
        {
            var hurried = RedisRig.Hurried(shared
                ? options with { Masters = [], Connections = [.. endPoints.Select(Share)] }
                : options with { Masters = endPoints });
            return timeout is null ? hurried
                : hurried with { CommandTimeout = timeout.Value, NodeTimeout = timeout.Value };
        });
    }

    private Func<IConnectionMultiplexer> Share(string endPoint) => () =>
    {
        _shared.Add(ConnectionMultiplexer.Connect($"{endPoint},asyncTimeout=1000"));
        return _shared[^1];
    };

    private async Task HoldEverySecondKeyAsync(int masters)
    {
        for (var master = 0; master < masters; master++)
        {
            var plain = await _rig.PlainAsync(master);
            for (var i = 1; i < Keys; i += 2)
            {
                await plain.StringSetAsync($"lock:{KeyOf(i)}", "theirs");
            }
        }
    }

    private static LockKey KeyOf(int number) => $"shifted/{number}";
}
