using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A renewal finds its lease on fewer than a majority of the masters.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class RedlockLossTests
{
    private const string Key = "loss";
    private const string RedisKey = $"lock:{Key}";

    private static readonly TimeSpan Ttl = new RedisLeaseOptions().MaxTtl;

    /// <summary>The holder may be paused, or the reply to its renewal may never arrive.</summary>
    [RedisTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Lease_WhoseMajorityEndedInARestart_StillExcludesOthers(LockMode mode)
    {
        await using var rig = await RedisRig.StartBehindPathsAsync(3);
        foreach (var path in rig.Paths)
        {
            path.StepClock(2 * Ttl);
        }

        var service = rig.Service(ExcludeYoungMasters);
        var grant = await TakeOnAllMastersAsync(rig, service, mode);

        // As if the third master had missed the grant. A contender's vote keeps the renewal from writing there.
        var third = await rig.PlainAsync(2);
        await third.StringSetAsync(RedisKey, "contender");
        await rig.Servers[1].KillAsync();
        rig.Paths[1].StepClock(TimeSpan.Zero);
        await rig.Servers[1].RestartAsync(keepData: false);
        await Poll.UntilAsync(IsLostAsync, "the loss", LockRequests.Patience);

        var other = rig.Service(ExcludeYoungMasters);
        var outcome = LockOutcome.Unavailable;
        await Poll.UntilAsync(
            async () => (outcome = (await other.TryAsync(Key)).Outcome) != LockOutcome.Unavailable,
            "a definite answer",
            LockRequests.Patience);
        Assert.Equal(LockOutcome.Busy, outcome);

        async Task<bool> IsLostAsync()
        {
            var isLost = (await service.RenewAsync(Key, grant.LeaseId, Ttl)).Outcome == RenewOutcome.Lost;
            if (isLost)
            {
                await third.KeyDeleteAsync(RedisKey);
            }

            return isLost;
        }
    }

    [RedisTheory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Renewal_OfALeaseThatAMajorityLost_LeavesOnlyItsOldVotes(int flushed)
    {
        await using var rig = await RedisRig.StartAsync(3);
        var service = rig.Service();
        var grant = await TakeOnAllMastersAsync(rig, service, LockMode.Exclusive);
        await Task.WhenAll(rig.Servers.Take(flushed).Select(static server => server.AskAsync("FLUSHALL")));

        // The round is decided without the last master, which answers afterwards.
        await rig.Servers[2].AskAsync("CLIENT PAUSE 300 WRITE");
        var renewal = await service.RenewAsync(Key, grant.LeaseId, Ttl);

        Assert.Equal((RenewOutcome.Lost, EndReason.Lost), (renewal.Outcome, renewal.Reason));
        for (var i = 0; i < rig.Servers.Count; i++)
        {
            // A write, so that it waits for the end of the pause.
            Assert.Equal(i >= flushed, await (await rig.PlainAsync(i)).KeyExpireAsync(RedisKey, Ttl));
        }

        await rig.Service().TakeAsync(Key);
    }

    private static RedisLeaseOptions ExcludeYoungMasters(RedisLeaseOptions options) =>
        options with { YoungMasters = YoungMasters.Exclude };

    private static async Task<LockGrant> TakeOnAllMastersAsync(RedisRig rig, LocalLockService service, LockMode mode)
    {
        // As a grain asks: without a server, Redlock has only exclusive locks.
        var reply = await service.Table.Get(Key)
            .AcquireAsync(LockRequests.In(mode, Ttl), service, CancellationToken.None).Soon();
        for (var i = 0; i < rig.Servers.Count; i++)
        {
            var plain = await rig.PlainAsync(i);
            await Poll.UntilAsync(() => plain.KeyExistsAsync(RedisKey), $"vote {i}", LockRequests.Patience);
        }

        return reply.Grant!;
    }
}
