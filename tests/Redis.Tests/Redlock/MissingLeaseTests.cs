using LockActors.Actors;
using LockActors.Engine;
using LockActors.Redis.Redlock;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A renewal finds masters that lack its lease.</summary>
public sealed class MissingLeaseTests
{
    private const string Key = "k";
    private const string LockName = $"lock:{Key}";

    /// <summary>Only the store's clock ends a call to a master that hangs.</summary>
    private const string NoLibraryTimeout = "syncTimeout=600000,asyncTimeout=600000";

    private static readonly StoreEffect Renewal = LeaseWrites.Of(1) with { Verb = StoreVerb.Extend };

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Renewals_OfTwoActivationsAsTheLeaseExpires_GiveTheLockOneHolder(bool isLeftOnOneMaster)
    {
        await using var rig = await RedisRig.StartAsync(3);
        await using var second = new WithholdingRelay(rig.Servers[1]);
        await using var third = new WithholdingRelay(rig.Servers[2]);
        var other = rig.Store();
        var late = await StoreAsync(rig, [null, second, third]);
        await WriteAsync(Renewal, isLeftOnOneMaster ? [rig.Servers[0]] : []);

        // Any removal of the lease arrives after the other activation's renewal.
        WithholdingRelay[] relays = [second, third];
        Array.ForEach(relays, relay => relay.WithholdFrom($"{Renewal.Lease.Reveal()}\r\n$2\r\n-1\r\n"));
        var renewing = late.ExtendAsync(Key, Renewal).AsTask();
        await Poll.UntilAsync(
            () => renewing.IsCompleted || relays.All(static relay => relay.Withheld != ""),
            "the refusal",
            LockRequests.Patience);
        var otherRenewal = await other.ExtendAsync(Key, Renewal);
        Array.ForEach(relays, static relay => relay.Deliver());
        Assert.Equal(StoreOutcome.Refused, (await renewing).Outcome);

        var rival = await late.PlaceAsync(Key, LeaseWrites.Of(100));
        Assert.Equal((StoreOutcome.Refused, StoreOutcome.Done), (otherRenewal.Outcome, rival.Outcome));
    }

    [RedisFact]
    public async Task Claim_ThatIsRefusedWhileAMasterHangs_WaitsForOneTimeout()
    {
        await using var rig = await RedisRig.StartAsync(3);
        await using var hung = new WithholdingRelay(rig.Servers[1]);
        var clock = new SimClock();
        var store = await StoreAsync(rig, [null, hung, null], clock);
        var claim = Renewal with
        {
            ReentrancyScope = Some.Scope("a"),
            OldEpoch = 1,
            MoreTokens = 1,
            Ttl = TimeSpan.FromMinutes(5),
        };
        await WriteAsync(claim, rig.Servers[0]);
        hung.Withhold();

        var claiming = store.ExtendAsync(Key, claim).AsTask();
        await Poll.UntilAsync(
            () => store.Voters.Select(static voter => voter.Master.Changes.Count).SequenceEqual([0, 1, 0]),
            "the replies of the other masters",
            LockRequests.Patience);
        clock.Advance(TimeSpan.FromSeconds(5));

        Assert.Equal(StoreRefusalKind.HeldByOther, (await claiming.Soon()).Refusal.Kind);
        hung.Deliver();
    }

    [RedisFact]
    public async Task Renewal_ThatAMajorityAccepts_WritesTheLeaseWhereItIsMissing()
    {
        await using var rig = await RedisRig.StartAsync(3);

        // No repair runs while the clock stands still.
        var store = await StoreAsync(rig, [null, null, null], new SimClock());
        await WriteAsync(Renewal, rig.Servers[0], rig.Servers[1]);

        Assert.Equal(StoreOutcome.Done, (await store.ExtendAsync(Key, Renewal)).Outcome);

        await UntilIdleAsync(store);
        Assert.Equal(Renewal.Lease.Reveal(), await rig.Servers[2].GetAsync(LockName));
    }

    /// <summary>The lease was released elsewhere. Each master that is written would count for the next renewal.
    /// </summary>
    [RedisFact]
    public async Task Renewals_OfALeaseThatNoAnsweringMasterHas_DoNotBringItBack()
    {
        await using var rig = await RedisRig.StartAsync(3);
        var store = await StoreAsync(rig, [null, null, null], new SimClock());
        await rig.Servers[0].AskAsync("ACL SETUSER default -evalsha -eval");
        await rig.Servers[1].AskAsync("ACL SETUSER default -evalsha -eval");
        Assert.Equal(StoreOutcome.Failed, (await store.ExtendAsync(Key, Renewal)).Outcome);

        await rig.Servers[1].AskAsync("ACL SETUSER default +@all");

        Assert.Equal(StoreOutcome.Refused, (await store.ExtendAsync(Key, Renewal)).Outcome);
        Assert.Null(await rig.Servers[2].GetAsync(LockName));
    }

    [RedisFact]
    public async Task Release_BeforeARenewalHasWrittenTheMissingLease_LeavesItOnNoMaster()
    {
        await using var rig = await RedisRig.StartAsync(3);
        await using var slow = new WithholdingRelay(rig.Servers[2]);
        var store = await StoreAsync(rig, [null, null, slow], new SimClock());
        await WriteAsync(Renewal, rig.Servers[0], rig.Servers[1]);
        slow.Withhold();
        Assert.Equal(StoreOutcome.Done, (await store.ExtendAsync(Key, Renewal)).Outcome);

        var release = await store.RemoveAsync(Key, Renewal with { Verb = StoreVerb.Remove });
        slow.Deliver();

        await UntilIdleAsync(store);
        Assert.Equal(StoreOutcome.Done, release.Outcome);
        Assert.Null(await rig.Servers[2].GetAsync(LockName));
    }

    /// <summary>Without the fencing counter, a released lease looks like one that the masters have lost.</summary>
    [RedisTheory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Verification_ThatAMasterWithoutTheCounterRefusesEarly_ReportsTheMajoritysCounter(int last)
    {
        await using var rig = await RedisRig.StartAsync(3);
        await using var slow = new WithholdingRelay(rig.Servers[last]);
        var masters = Enumerable.Range(0, 3).ToArray();
        var store = await StoreAsync(rig, [.. masters.Select(at => at == last ? slow : null)], new SimClock());
        RedisServer[] released = [rig.Servers[last], rig.Servers[(last + 1) % 3]];
        await WriteAsync(Renewal, released);
        await Task.WhenAll(released.Select(static master => master.AskAsync($"DEL {LockName}")));
        slow.Withhold();

        var verifying = store.ExtendAsync(Key, Renewal with { Ttl = TimeSpan.Zero }).AsTask();
        await Poll.UntilAsync(
            () => masters.All(at => store.Voters[at].Master.Changes.Count == (at == last ? 1 : 0)),
            "the replies of the other masters",
            LockRequests.Patience);
        slow.Deliver();

        var refusal = (await verifying.Soon()).Refusal;
        Assert.Equal((StoreRefusalKind.Absent, Renewal.Token), (refusal.Kind, refusal.Fence));
    }

    /// <param name="relays">For each master, the relay in front of it or null.</param>
    private static async Task<RedlockLeaseStore> StoreAsync(
        RedisRig rig, WithholdingRelay?[] relays, TimeProvider? time = null)
    {
        var store = (RedlockLeaseStore)rig.Store(
            options => options with
            {
                Masters =
                [
                    .. relays.Zip(options.Masters, static (relay, direct) =>
                        relay is null ? direct : $"{relay.EndPoint},{PatientRedis.Words},{NoLibraryTimeout}"),
                ],
            },
            time: time);
        await rig.UntilEveryMasterVotesAsync(store);
        await UntilIdleAsync(store);
        return store;
    }

    private static Task UntilIdleAsync(RedlockLeaseStore store) => Poll.UntilAsync(
        () => store.Voters.All(static voter => voter.Master.Changes.Count == 0), "all replies", LockRequests.Patience);

    private static async Task WriteAsync(StoreEffect lease, params RedisServer[] masters)
    {
        foreach (var master in masters)
        {
            await master.AskAsync($"SET {LockName} {lease.Lease.Reveal()} PX 300000");
            await master.AskAsync($"SET {{{LockName}}}:fence {FenceRecord.Of(lease)}");
        }
    }
}
