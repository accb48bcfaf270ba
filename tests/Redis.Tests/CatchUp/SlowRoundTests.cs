using LockActors.Actors;
using LockActors.Engine;
using LockActors.Redis.Redlock;
using LockActors.TestKit;
using static LockActors.Redis.VoterStatus;

namespace LockActors.Redis.Tests;

/// <summary>One master answers a round at once, and another only after a restarted master could have caught up.
/// </summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class SlowRoundTests
{
    private const string Key = "slow";

    [RedisTheory]
    [InlineData(StoreVerb.Place, false)]
    [InlineData(StoreVerb.Place, true)]
    [InlineData(StoreVerb.Extend, false)]
    [InlineData(StoreVerb.Extend, true)]
    [InlineData(StoreVerb.Remove, false)]
    [InlineData(StoreVerb.Remove, true)]
    public async Task Round_ThatIsSlow_CountsOnlyIfItsVotersHaveNotRestarted(StoreVerb verb, bool restarts)
    {
        await using var rig = await QuorumRig.StartAsync();
        var clock = new SkippingClock();
        var store = rig.Store(QuorumRig.Excluding, time: clock);
        await store.UntilStatusAsync(Voter, Voter, Voter);
        var lease = LeaseWrites.Of(1) with { Ttl = TimeSpan.FromMinutes(8) };
        if (verb != StoreVerb.Place)
        {
            await store.PlaceAsync(Key, lease with { Ttl = TimeSpan.FromMinutes(2) });
            await Task.WhenAll(rig.Servers.Select(one => one.UntilValueAsync($"lock:{Key}", lease.Lease.Reveal())));
        }

        await rig.Servers[2].KillAsync();
        await rig.Servers[1].FreezeAsync();
        var first = ((RedlockLeaseStore)store).Voters[0].Master;
        var round = verb switch
        {
            StoreVerb.Place => store.PlaceAsync(Key, lease),
            StoreVerb.Extend => store.ExtendAsync(Key, lease),
            _ => store.RemoveAsync(Key, lease),
        };
        await Poll.UntilAsync(HasFirstVotedAsync, "the first vote", LockRequests.Patience);

        // The clock can stand still on a busy machine, so this skip alone makes the round slow and the restart later.
        clock.Skip(RedlockQuorum.LongestUncheckedRound + TimeSpan.FromTicks(1));
        if (restarts)
        {
            await rig.Servers[0].RestartAsync(keepData: false);
        }

        await rig.Servers[1].ThawAsync();

        Assert.Equal(restarts ? StoreOutcome.Failed : StoreOutcome.Done, (await round).Outcome);

        async Task<bool> HasFirstVotedAsync() =>
            await rig.Servers[0].LeftAsync($"lock:{Key}") is var left && first.Changes.Count == 0
            && (verb == StoreVerb.Remove ? left < TimeSpan.Zero : left > TimeSpan.FromMinutes(2));
    }
}
