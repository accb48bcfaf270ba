using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Another activation counts the vote of a refused extension, which no late cleanup may remove.</summary>
public sealed class LateCleanupTests
{
    private static readonly StoreEffect Lease = LeaseWrites.Of(1) with { ReentrancyScope = Some.Scope("a") };

    [RedisFact]
    public async Task Renewal_ThatCountsTheVoteOfARefusedClaim_ExcludesOthers()
    {
        await using var rig = await RedisRig.StartAsync(3);
        await using var relay = new WithholdingRelay(rig.Servers[2]);
        var owner = rig.Store();
        var loser = rig.Store(options => options with
        {
            Masters = [options.Masters[0], options.Masters[1], $"{relay.EndPoint},{PatientRedis.Words}"],
        });
        await rig.UntilEveryMasterVotesAsync(loser);

        // The owner has claimed the lease on two masters, and the third has missed it.
        var claim = Lease with { Verb = StoreVerb.Extend, OldEpoch = 1, MoreTokens = 1 };
        foreach (var server in rig.Servers.Take(2))
        {
            await server.AskAsync($"SET lock:k {Lease.Lease.Reveal()} PX 60000");
            await server.AskAsync($"SET {{lock:k}}:fence {FenceRecord.Of(claim)}");
        }

        relay.WithholdFrom($"{Lease.Lease.Reveal()}\r\n$2\r\n-1\r\n");
        var claiming = loser.ExtendAsync("k", claim).AsTask();
        await Poll.UntilAsync(() => claiming.IsCompleted || relay.Withheld != "", "the refusal", LockRequests.Patience);
        await rig.Servers[1].AskAsync("ACL SETUSER default -evalsha -eval");
        var renewal = claim with { OldEpoch = 2, MoreTokens = 0, TokenBlock = 2, Ttl = 5 * Lease.Ttl };
        Assert.Equal(StoreOutcome.Done, (await owner.ExtendAsync("k", renewal)).Outcome);
        await ((IAsyncDisposable)owner).DisposeAsync();
        relay.Deliver();
        Assert.Equal(StoreOutcome.Refused, (await claiming).Outcome);

        // The lease expires on the master that has missed the renewal.
        await rig.Servers[1].AskAsync("ACL SETUSER default +@all");
        await rig.Servers[1].AskAsync("DEL lock:k");
        Assert.Equal(StoreOutcome.Refused, (await loser.PlaceAsync("k", LeaseWrites.Of(100))).Outcome);
    }
}
