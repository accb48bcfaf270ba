using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>In a grace period, a store that waits for replicas sends each extension twice.</summary>
public sealed class ReplicatedClaimTests
{
    private static readonly LockKey Key = "k";

    /// <summary>A higher counter would tell the claiming activation that another one has ended the lease.</summary>
    [RedisFact]
    public async Task Claim_InAGracePeriod_AddsItsTokenOnce()
    {
        await using var pair = await ReplicatedRedis.StartAsync();
        await pair.UntilCaughtUpAsync();
        await using var rig = new RedisRig { Servers = [pair.Master] };
        var store = rig.Store(static options => options with
        {
            YoungMasters = YoungMasters.Exclude,
            GracePeriod = TimeSpan.FromMinutes(5),
            Replicas = 1,
        });
        var write = LeaseWrites.Of(1);
        await store.WarmAsync();
        Assert.Equal(StoreOutcome.Done, (await store.PlaceAsync(Key, write)).Outcome);
        await rig.Server.AskAsync("DEL {lock:}:server");
        Assert.Equal(StoreOutcome.Failed, (await store.PlaceAsync("other", write)).Outcome);
        var claim = write with { Verb = StoreVerb.Extend, MoreTokens = 1 };

        Assert.Equal(StoreOutcome.Done, (await store.ExtendAsync(Key, claim)).Outcome);

        Assert.Equal(write.Token.Value + 1, (await store.LoadAsync(Key)).Fence.Value);
    }
}
