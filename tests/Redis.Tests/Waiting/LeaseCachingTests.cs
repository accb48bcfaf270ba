using LockActors.Actors;
using LockActors.Client;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Leases that their process caches without a holder. Its clock is paused, so only a recall, or the test, ends
/// the caching.</summary>
public sealed class LeaseCachingTests
{
    private const string Lock = "lock:again";

    private static readonly LockKey Key = "again";
    private static readonly AcquireOptions Usual = new() { Ttl = LockRequests.Ttl };
    private static readonly AcquireOptions Keeping = Usual with { KeepIdle = TimeSpan.FromSeconds(10) };

    private readonly SimClock _clock = new();

    [RedisTheory]
    [InlineData(1, LockMode.Exclusive)]
    [InlineData(1, LockMode.Shared)]
    [InlineData(3, LockMode.Exclusive)]
    public async Task Lease_WithoutKeepIdle_EndsWithItsRelease(int masters, LockMode mode)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        using var service = Service(rig.Store(), _clock);
        await using var client = new LockClient(service, time: _clock);

        await UseAsync(client, times: 9, Usual with { Mode = mode });

        Assert.Null(Holder(service));
        await UntilFreeAsync(rig);
    }

    [RedisFact]
    public async Task Release_WithTheLingerOptionOfRelease05_RemovesTheLeaseAtOnce()
    {
        await using var rig = await RedisRig.StartAsync();
        using var service = Service(rig.Store(options => options with { Linger = TimeSpan.FromSeconds(1) }), _clock);
        await using var client = new LockClient(service, time: _clock);

        await UseAsync(client, times: 9);

        Assert.False(await (await rig.PlainAsync()).KeyExistsAsync(Lock));
    }

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Try_OfAnotherProcess_RecallsACachedLease(bool knowsTheKey)
    {
        await using var rig = await RedisRig.StartAsync();
        var otherClock = new SimClock();
        using var other = Service(rig.Store(), otherClock);
        await other.GetAsync(knowsTheKey ? Key : "another");
        using var service = Service(await ListeningAsync(rig), _clock);
        await using var client = new LockClient(service, time: _clock);
        await UseAsync(client, times: 4, Keeping);
        var plain = await rig.PlainAsync();
        Assert.True(await plain.KeyExistsAsync(Lock));

        var trying = other.TryAsync(Key);
        await Poll.UntilAsync(
            async () => trying.IsCompleted || !await plain.KeyExistsAsync(Lock), "the recall", LockRequests.Ttl / 2);

        await Poll.UntilAsync(() => Holder(service) is null, "the release", LockRequests.Patience);
        Assert.Equal(LockOutcome.Granted, (await WhileTimePassesAsync(trying, otherClock)).Outcome);
    }

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Recall_InAnotherDatabaseAndWithOtherPrefixes_IsHeard(bool revokes)
    {
        await using var rig = await RedisRig.StartAsync();
        using var service = Service(await ListeningAsync(rig, OtherSettings.Apply), _clock);
        await using var client = new LockClient(service, time: _clock);
        await UseAsync(client, times: 4, Keeping);
        Assert.True(Holder(service)!.Kept);
        var other = rig.Service(OtherSettings.Apply);

        await (revokes ? other.RevokeAsync(Key).AsTask() : (Task)other.TryAsync(Key));

        await Poll.UntilAsync(() => Holder(service) is null, "the recall", LockRequests.Patience / 2);
    }

    [RedisFact]
    public async Task Revoke_ThroughAnotherProcess_RecallsACachedLease()
    {
        await using var rig = await RedisRig.StartAsync();
        using var service = Service(await ListeningAsync(rig), _clock);
        await using var client = new LockClient(service, time: _clock);
        await UseAsync(client, times: 4, Keeping);
        Assert.True(Holder(service)!.Kept);

        Assert.Equal(RevokeOutcome.Revoked, await rig.Service().RevokeAsync(Key));

        await Poll.UntilAsync(() => Holder(service) is null, "the recall", LockRequests.Patience / 2);
    }

    [RedisFact]
    public async Task Try_WhileACachedLeaseHasAHolder_IsBusyAfterTheRecallTimesOut()
    {
        await using var rig = await RedisRig.StartAsync();
        var otherClock = new SimClock();
        using var other = Service(rig.Store(), otherClock);
        await other.GetAsync(Key);
        using var service = Service(await ListeningAsync(rig), _clock);
        await using var client = new LockClient(service, time: _clock);
        await using var handle = await client.AcquireAsync(Key, Keeping);

        var trying = other.TryAsync(Key);
        await Poll.UntilAsync(() => other.Table.DeadlineCount > 0, "the first look", LockRequests.Patience);

        Assert.False(trying.IsCompleted);
        otherClock.Advance(0.1);
        Assert.Equal(LockOutcome.Busy, (await trying).Outcome);
        Assert.True(handle.IsHeld);
    }

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task KeepIdle_LastsASecondAtMost_AndOnlyWhereRecallsAreHeard(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        using var service = Service(masters == 1 ? await ListeningAsync(rig) : rig.Store(), _clock);
        await using var client = new LockClient(service, time: _clock);
        await UseAsync(client, times: 1, Keeping);

        _clock.Advance(0.99);
        Assert.Equal(masters == 1, Holder(service) is { Kept: true });
        _clock.Advance(0.01);
        Assert.Null(Holder(service));
    }

    [RedisFact]
    public async Task Lease_AfterItsProcessWasPaused_IsNotTakenAgain()
    {
        await using var rig = await RedisRig.StartAsync();
        using var service = Service(await ListeningAsync(rig), _clock);
        await using var client = new LockClient(service, time: _clock);
        await UseAsync(client, times: 3, Keeping);
        await (await rig.PlainAsync()).StringSetAsync(Lock, "theirs");

        _clock.Pause(TimeSpan.FromSeconds(5));

        Assert.Null(await client.TryAcquireAsync(Key, Keeping));
    }

    [RedisFact]
    public async Task Service_ThatEndsBeforeItsClient_LeavesNoIdleLease()
    {
        await using var rig = await RedisRig.StartAsync();
        var service = Service(await ListeningAsync(rig), _clock);
        await using var client = new LockClient(service, time: _clock);
        await UseAsync(client, times: 3, Keeping);

        await service.DisposeAsync();

        Assert.False(await (await rig.PlainAsync()).KeyExistsAsync(Lock));
    }

    private static LocalLockService Service(ILeaseStore store, SimClock clock) => new(new() { Store = store }, clock);

    private static HolderSnapshot? Holder(LocalLockService service) => service.Table.Get(Key).Snapshot(false).Holder;

    private static async Task<ILeaseStore> ListeningAsync(
        RedisRig rig, Func<RedisLeaseOptions, RedisLeaseOptions>? change = null)
    {
        var store = rig.Store(change);
        await store.WarmAsync();
        await Poll.UntilAsync(
            ((ILeaseRecallChannel)store).AllowsCachingWithoutServer, "the subscription", LockRequests.Patience);
        return store;
    }

    private static async Task<FencingToken> UseAsync(LockClient client, int times, AcquireOptions? options = null)
    {
        var token = default(FencingToken);
        for (var i = 0; i < times; i++)
        {
            await using var handle = await client.TryAcquireAsync(Key, options ?? Usual);
            Assert.True(handle!.Token > token);
            token = handle.Token;
        }

        return token;
    }

    private static async Task<T> WhileTimePassesAsync<T>(Task<T> work, SimClock clock)
    {
        await Poll.UntilAsync(Step, "the answer", LockRequests.Patience);
        return await work;

        bool Step()
        {
            clock.Advance(0.001);
            return work.IsCompleted;
        }
    }

    private static async Task UntilFreeAsync(RedisRig rig)
    {
        for (var master = 0; master < rig.Servers.Count; master++)
        {
            var plain = await rig.PlainAsync(master);
            await Poll.UntilAsync(async () => !await plain.KeyExistsAsync(Lock), "a free key", LockRequests.Ttl / 2);
        }
    }
}
