using LockActors.Actors;
using LockActors.Engine;
using LockActors.Redis.Redlock;
using LockActors.TestKit;
using static LockActors.Redis.VoterStatus;

namespace LockActors.Redis.Tests;

/// <summary>A recently restarted master gets grants and renewals, but its vote for them does not count.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class YoungMasterWriteTests
{
    private const string Key = "young";
    private const string RedisKey = $"lock:{Key}";

    private static readonly StoreEffect Lease = LeaseWrites.Of(1);

    [RedisTheory]
    [InlineData(0, LockMode.Exclusive)]
    [InlineData(1, LockMode.Shared)]
    [InlineData(2, LockMode.Semaphore)]
    public async Task Grant_ThatTheVotersAccept_IsWrittenAndReleasedOnTheYoungMaster(int young, LockMode mode)
    {
        await using var rig = await QuorumRig.StartAsync();
        var service = rig.Service(await StoreBesideYoungAsync(rig, young));

        var grant = (await service.Table.Get(Key).AcquireAsync(LockRequests.In(mode), service, default).Soon()).Grant!;

        var voter = rig.Servers[(young + 1) % 3];
        var value = (await voter.GetAsync(RedisKey))!;
        await rig.Servers[young].UntilValueAsync(RedisKey, value);
        var journal = $"{{{RedisKey}}}:holders:{value[..16]}";
        Assert.Equal(await voter.GetAsync(journal), await rig.Servers[young].GetAsync(journal));
        await service.ReleaseAsync(grant);
        await rig.Servers[young].UntilValueAsync(RedisKey, null);
    }

    /// <summary>Without the write, the lease is on one master when the next one restarts.</summary>
    [RedisFact]
    public async Task Renewal_OfALeaseThatTheYoungMasterLost_WritesItThere()
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = rig.Store(QuorumRig.Excluding);
        await store.PlaceAsync(Key, Lease);
        await Task.WhenAll(rig.Servers.Select(static server => server.UntilValueAsync(RedisKey, Lease.Lease.Reveal())));
        await rig.Servers[0].RestartAsync(keepData: false);
        await store.UntilStatusAsync(Young, Voter, Voter);

        Assert.Equal(StoreOutcome.Done, (await store.ExtendAsync(Key, Lease)).Outcome);

        await rig.Servers[0].UntilValueAsync(RedisKey, Lease.Lease.Reveal());
    }

    [RedisFact]
    public async Task Grant_ThatTheVotersRefuse_LeavesNothingOnTheYoungMaster()
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await StoreBesideYoungAsync(rig);
        await rig.Servers[1].AskAsync($"SET {RedisKey} theirs PX 480000");

        Assert.NotEqual(StoreOutcome.Done, (await store.PlaceAsync(Key, Lease)).Outcome);

        await ((IAsyncDisposable)store).DisposeAsync();
        Assert.Null(await rig.Servers[0].GetAsync($"{{{RedisKey}}}:fence"));
    }

    /// <summary>A rival may hold the lock with the vote that the master gave before its restart.</summary>
    [RedisTheory]
    [InlineData(false, StoreOutcome.Failed)]
    [InlineData(true, StoreOutcome.Done)]
    public async Task Renewal_ThatNeedsTheYoungMaster_SucceedsOnlyForAKeptLease(bool isKept, StoreOutcome expected)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await StoreBesideYoungAsync(rig);
        await store.PlaceAsync(Key, Lease);
        await rig.Servers[0].UntilValueAsync(RedisKey, Lease.Lease.Reveal());
        await rig.Servers[0].AskAsync(isKept ? $"DEL {{{RedisKey}}}:young" : "PING");
        await rig.Servers[1].AskAsync($"SET {RedisKey} rival PX 480000");

        Assert.Equal(expected, (await store.ExtendAsync(Key, Lease)).Outcome);
    }

    [RedisFact]
    public async Task Renewal_AfterManyRemovalsOfOtherLeases_StillDoesNotCountTheYoungMaster()
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await StoreBesideYoungAsync(rig);
        await store.PlaceAsync(Key, Lease);
        await rig.Servers[0].UntilValueAsync(RedisKey, Lease.Lease.Reveal());
        await rig.Servers[1].KillAsync();
        for (var other = 2; other < 8; other++)
        {
            Assert.Equal(StoreOutcome.Done, (await store.RemoveAsync(Key, LeaseWrites.Of(other))).Outcome);
        }

        Assert.Equal(StoreOutcome.Failed, (await store.ExtendAsync(Key, Lease)).Outcome);
    }

    /// <summary>The release of another process overtakes the write.</summary>
    [RedisFact]
    public async Task Grant_WhoseRemovalHasReachedTheYoungMaster_IsNotWrittenThere()
    {
        await using var rig = await QuorumRig.StartAsync();
        var (store, other) = (await StoreBesideYoungAsync(rig), await StoreBesideYoungAsync(rig));
        await other.RemoveAsync(Key, Lease);
        await ((IAsyncDisposable)other).DisposeAsync();

        await store.PlaceAsync(Key, Lease);

        await ((IAsyncDisposable)store).DisposeAsync();
        Assert.Null(await rig.Servers[0].GetAsync(RedisKey));
    }

    [RedisFact]
    public async Task Grant_WhereTheMarkIsForbidden_IsNotWrittenToTheYoungMaster()
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await StoreBesideYoungAsync(rig);
        await rig.Servers[0].AskAsync("ACL SETUSER default resetkeys ~lock:* ~{lock:*}:fence");

        Assert.Equal(StoreOutcome.Done, (await store.PlaceAsync(Key, Lease)).Outcome);

        await ((IAsyncDisposable)store).DisposeAsync();
        Assert.Null(await rig.Servers[0].GetAsync(RedisKey));
    }

    [RedisTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Grant_BesideAnEarlierValueOnTheYoungMaster_ReplacesOnlyALeaseOfLockActors(bool isOurs)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await StoreBesideYoungAsync(rig);
        var earlier = Some.Lease(9).Reveal();
        await rig.Servers[0].AskAsync($"SET {RedisKey} {earlier} PX 480000");
        await rig.Servers[0].AskAsync($"SET {{{RedisKey}}}:fence 7|7|{(isOurs ? earlier : "0")}|a||holder");

        await store.PlaceAsync(Key, Lease);

        await ((IAsyncDisposable)store).DisposeAsync();
        Assert.Equal(isOurs ? Lease.Lease.Reveal() : earlier, await rig.Servers[0].GetAsync(RedisKey));
    }

    /// <summary>The second master lacks the lease because it missed the grant, or has a placeholder for it.</summary>
    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Renewal_OfALeaseWhoseMajorityEndedInARestart_RestoresIt(bool hasCaughtUp)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await StoreBesideYoungAsync(rig);
        await store.PlaceAsync(Key, Lease);
        await rig.Servers[0].UntilValueAsync(RedisKey, Lease.Lease.Reveal());
        await rig.Servers[0].AskAsync($"DEL {RedisKey}");
        await rig.Servers[1].AskAsync($"DEL {RedisKey}");
        if (hasCaughtUp)
        {
            await rig.Servers[0].AskAsync($"SET {RedisKey} {LockReading.Placeholder} PX 480000");
            await rig.Servers[0].AdmitAsync();
            await store.UntilStatusAsync(Voter, Voter, Voter);
        }

        var first = await store.ExtendAsync(Key, Lease);

        Assert.Equal(StoreOutcome.Failed, first.Outcome);
        Assert.StartsWith("1 of 3 masters may vote, and 2 must; ", first.Cause, StringComparison.Ordinal);
        Assert.Contains($"{rig.Servers[1].EndPoint} lacked the lease", first.Cause, StringComparison.Ordinal);
        Assert.Equal(StoreOutcome.Done, (await store.ExtendAsync(Key, Lease)).Outcome);
    }

    [RedisTheory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Renewal_OfALeaseThatNoVoterHas_IsRefusedWhicheverAnswersLast(int slow)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await StoreBesideYoungAsync(rig);
        await rig.Servers[slow].AskAsync("CLIENT PAUSE 300 WRITE");

        Assert.Equal(StoreOutcome.Refused, (await store.ExtendAsync(Key, Lease)).Outcome);
    }

    private static async Task<ILeaseStore> StoreBesideYoungAsync(RedisRig rig, int young = 0)
    {
        await rig.Servers[young].AskAsync($"DEL {QuorumMarker.Key}");
        var store = rig.Store(QuorumRig.Excluding);
        await store.UntilStatusAsync([.. Enumerable.Range(0, 3).Select(at => at == young ? Young : Voter)]);
        return store;
    }
}
