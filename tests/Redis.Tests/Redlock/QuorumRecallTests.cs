using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>The recall of a lease that a silo has stored on three masters for a client that caches it. All stores have
/// <see cref="OtherSettings"/>.</summary>
public sealed class QuorumRecallTests : IAsyncLifetime
{
    private static readonly LockKey Key = "cached";

    private readonly TaskCompletionSource<LockKey> _wanted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RedisRig? _rig;

    private RedisRig Rig => _rig!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _rig?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    [RedisFact]
    public async Task Revoke_ThroughAnotherProcess_RecallsTheLease()
    {
        await CacheAsync();

        Assert.Equal(RevokeOutcome.Revoked, await Rig.Service(OtherSettings.Apply).RevokeAsync(Key));

        Assert.Equal(Key, await _wanted.Task.Soon());
    }

    [RedisTheory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Recall_WhileOneMasterHasNoSubscriber_IsHeard(int master)
    {
        await CacheAsync();
        await Rig.Servers[master].AskAsync("ACL SETUSER default -subscribe");
        await Rig.Servers[master].AskAsync("CLIENT KILL TYPE pubsub");

        Assert.Equal(LockOutcome.Busy, (await Rig.Service(OtherSettings.Apply).TryAsync(Key)).Outcome);

        Assert.Equal(Key, await _wanted.Task.Soon());
    }

    [RedisFact]
    public async Task Recall_ByAUserWithoutTheKeyOfTheWaitQueue_IsHeard()
    {
        await CacheAsync();
        foreach (var server in Rig.Servers)
        {
            await server.AskAsync("ACL SETUSER default resetkeys ~Shop* ~{Shop*}:fence");
        }

        await Rig.Service(OtherSettings.Apply).TryAsync(Key);

        Assert.Equal(Key, await _wanted.Task.Soon());
    }

    [RedisFact]
    public async Task Dispose_OfTheStore_LeavesNoSubscription()
    {
        var store = await CacheAsync();

        await ((IAsyncDisposable)store).DisposeAsync();

        await UntilChannelsAsync(0);
    }

    private async Task<ILeaseStore> CacheAsync()
    {
        _rig = await RedisRig.StartAsync(3);
        var store = Rig.Store(OtherSettings.Apply);
        await store.WarmAsync();
        var recalls = store.Find<ILeaseRecallChannel>()!;
        recalls.Wanted += key => _wanted.TrySetResult(key);
        var write = LeaseWrites.Of(1) with { Lease = LeaseId.New().With(CacheTag.Of(recalls.Address)) };

        // A master that connects late is subscribed to at the next write.
        await Poll.UntilAsync(
            async () => (await store.PlaceAsync(Key, write)).Outcome == StoreOutcome.Done
                && await CountChannelsAsync() == Rig.Servers.Count,
            "the lease and its subscriptions",
            LockRequests.Patience);
        return store;
    }

    private Task UntilChannelsAsync(int count) =>
        Poll.UntilAsync(async () => await CountChannelsAsync() == count, "the subscriptions", LockRequests.Patience);

    private async Task<int> CountChannelsAsync()
    {
        var count = 0;
        for (var master = 0; master < Rig.Servers.Count; master++)
        {
            count += (await (await Rig.PlainAsync(master)).ExecuteAsync("PUBSUB", "CHANNELS", "*/~*")).Length;
        }

        return count;
    }
}
