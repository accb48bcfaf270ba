using LockActors.Actors;
using LockActors.Engine;
using LockActors.Redis.Redlock;
using LockActors.TestKit;
using static LockActors.Redis.VoterStatus;

namespace LockActors.Redis.Tests;

/// <summary>A master that has missed or refused a change of the majority gets it later.</summary>
public sealed class RepairTests
{
    private const string Key = "lock:k";
    private const string Fence = "{lock:k}:fence";

    private static readonly StoreEffect Lease = LeaseWrites.Of(1) with { Ttl = QuorumRig.LongTtl };
    private static readonly string Rival = Some.Lease(9).Reveal();
    private static readonly RedisCommands Commands = new(new());

    /// <summary>A rival has withdrawn its vote, and left an equal or a higher token.</summary>
    [RedisTheory]
    [InlineData(0, false, 1001)]
    [InlineData(1, true, 5000)]
    [InlineData(2, false, 5000)]
    public async Task Lease_AfterASplitVote_ReachesTheThirdMasterAndOutlastsARestart(
        int third, bool isRenewal, int token)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        var (refusing, restarting) = (rig.Servers[third], rig.Servers[(third + 1) % 3]);
        if (isRenewal)
        {
            await PlaceEverywhereAsync(rig, store);
            await refusing.AskAsync($"DEL {Key}");
        }

        await refusing.AskAsync($"SET {Fence} {token}|{token}|{Rival}|{Rival}||rival PX 480000");

        await (isRenewal ? store.ExtendAsync("k", Lease) : store.PlaceAsync("k", Lease));

        await refusing.UntilValueAsync(Key, Lease.Lease.Reveal());
        Assert.Equal(await restarting.GetAsync(Fence), await refusing.GetAsync(Fence));
        await restarting.RestartAsync(keepData: false);
        Assert.Equal(StoreOutcome.Done, (await store.ExtendAsync("k", Lease)).Outcome);
    }

    [RedisTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Upgradeable)]
    [InlineData(LockMode.Semaphore)]
    public async Task Master_ThatWasUnreachable_GetsTheGrantsAndReleasesThatItMissed(LockMode mode)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        var released = rig.Activate(store, "released");
        var grant = (await released.AcquireAsync(LockRequests.In(mode, QuorumRig.LongTtl))).Grant!;
        await store.UntilSafeToRestartAsync();

        await WithoutFirstMasterAsync(rig, store, async () =>
        {
            await released.ReleaseAsync(grant.LeaseId, null, default);
            await rig.Activate(store, "k").AcquireAsync(LockRequests.In(mode, QuorumRig.LongTtl));
        });

        var lease = (await rig.Servers[1].GetAsync(Key))!;
        await rig.Server.UntilValueAsync("lock:released", null);
        await rig.Server.UntilValueAsync(Key, lease);
        var journal = $"{{{Key}}}:holders:{lease[..16]}";
        Assert.Equal(await rig.Servers[1].GetAsync(journal), await rig.Server.GetAsync(journal));
        await store.UntilSafeToRestartAsync();
    }

    [RedisFact]
    public async Task Master_ThatMissedHandOffs_GetsTheLastLease()
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        await PlaceEverywhereAsync(rig, store);
        var last = Lease;

        await WithoutFirstMasterAsync(rig, store, async () =>
        {
            for (var i = 2; i < 5; i++)
            {
                last = LeaseWrites.Of(i) with { Old = last.Lease, Ttl = last.Ttl };
                await store.ReplaceAsync("k", last);
            }
        });

        await rig.Server.UntilValueAsync(Key, last.Lease.Reveal());
    }

    [RedisFact]
    public async Task Master_ThatMissedAnUpgrade_GetsTheWriteLock()
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        var actor = rig.Activate(store, "k");
        var reader = (await actor.AcquireAsync(LockRequests.In(LockMode.Upgradeable, QuorumRig.LongTtl))).Grant!;
        await store.UntilSafeToRestartAsync();

        await WithoutFirstMasterAsync(
            rig, store, () => actor.AcquireAsync(LockRequests.New() with { Raises = reader.LeaseId }).AsTask());

        await rig.Server.UntilValueAsync(Key, reader.LeaseId.Reveal());
    }

    [RedisFact]
    public async Task Master_ThatMissedARenewal_GetsItsTime()
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        await PlaceEverywhereAsync(rig, store);
        await rig.Server.AskAsync($"EXPIRE {Key} 240");

        await WithoutFirstMasterAsync(rig, store, () => store.ExtendAsync("k", Lease).AsTask());

        await Poll.UntilAsync(
            async () => await rig.Server.LeftAsync(Key) > Lease.Ttl / 2, "the renewal", LockRequests.Patience);
    }

    [RedisFact]
    public async Task Repair_OfAMasterWithAnEndedLease_WritesTheNextOneAtOnce()
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        await PlaceEverywhereAsync(rig, store);
        var next = Commands.Place("k", LeaseWrites.Of(2) with { Old = Lease.Lease, Ttl = Lease.Ttl });
        await WriteAsync(GuardsOf(store).Skip(1), next);

        Assert.Equal(RepairOutcome.Complete, await RepairAsync(store, next));

        Assert.Equal(next.Lease.Reveal(), await rig.Server.GetAsync(Key));
    }

    /// <summary>The process that ended the other lease has exited before its repair. A lease with a higher token may
    /// still be gaining its majority.</summary>
    [RedisTheory]
    [InlineData(0, true)]
    [InlineData(2, false)]
    public async Task Repair_OfAMasterWithALeaseOfOthers_ReplacesItOnlyIfItIsEarlier(int other, bool isReplaced)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        var left = Commands.Place("k", LeaseWrites.Of(other) with { Ttl = Lease.Ttl });
        var granted = Commands.Place("k", Lease);
        await WriteAsync(GuardsOf(store).Take(1), left);
        await WriteAsync(GuardsOf(store).Skip(1), granted);

        await RepairAsync(store, granted);

        Assert.Equal((isReplaced ? granted : left).Lease.Reveal(), await rig.Server.GetAsync(Key));
    }

    /// <summary>Its holder may not know that a restart has cost it the majority, and only this vote keeps others out.
    /// </summary>
    [RedisFact]
    public async Task Repair_OfALeaseWithoutAMajority_LeavesAnEarlierOneInPlace()
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        var earlier = Commands.Place("k", LeaseWrites.Of(0) with { Ttl = Lease.Ttl });
        var granted = Commands.Place("k", Lease);
        await WriteAsync(GuardsOf(store).Take(1), earlier);
        await WriteAsync(GuardsOf(store).Skip(2), granted);

        await RepairAsync(store, granted);

        Assert.Equal(earlier.Lease.Reveal(), await rig.Server.GetAsync(Key));
    }

    /// <summary>Another activation's claim has reached only the first master. It can still win until the owner has
    /// written the lease again.</summary>
    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Repair_OfAMasterWithAnotherClaim_ReplacesItOnlyIfItCannotWin(bool hasOwnerWritten)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        var placed = SharedLeaseWrites.Place(hasPermits: false).WithJournal(version: 1);
        var claim = Commands.Extend("k", SharedLeaseWrites.Claim(placed), MissingLeasePolicy.Report);
        var renewal = Commands.Extend("k", placed.WithJournal(version: 2), MissingLeasePolicy.Report);
        await WriteAsync(GuardsOf(store), Commands.Place("k", placed));
        await WriteAsync(GuardsOf(store).Take(1), claim);
        await WriteAsync(hasOwnerWritten ? GuardsOf(store).Skip(1) : [], renewal);

        await RepairAsync(store, renewal);

        Assert.Equal((hasOwnerWritten ? renewal : claim).Lease.Reveal(), await rig.Server.GetAsync(Key));
    }

    /// <summary>A lease that outlasts its journal has unknown holders, because a process without journals may have
    /// extended it.</summary>
    [RedisTheory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Repair_ThatArrivesAfterALaterWrite_ProlongsItsJournalWithTheLease(int minutesEarly)
    {
        await using var rig = await QuorumRig.StartAsync();
        var guards = GuardsOf(await OpenAsync(rig)).Take(1).ToArray();
        var placed = SharedLeaseWrites.Place(hasPermits: false).WithJournal(version: 1);
        var journal = $"{{{Key}}}:holders:{placed.Lease.Reveal()[..16]}";
        await WriteAsync(guards, Commands.Place("k", placed));
        var seen = (await guards[0].Master.LoadAsync(Commands.Load("k"), LockRequests.Patience))!.Value;
        var wanted = seen with { Left = QuorumRig.LongTtl };
        var repair = Commands.Repair("k", placed.Lease, seen, wanted, seen.CopyJournalOf(placed.Lease));
        await WriteAsync(guards, Commands.Extend("k", placed.WithJournal(version: 2), MissingLeasePolicy.Report));
        var leaseExpiry = await ExpiryAsync(Key);
        await rig.Server.AskAsync($"PEXPIREAT {journal} {leaseExpiry - (minutesEarly * 60_000)}");

        await WriteAsync(guards, repair);

        Assert.EndsWith(" 2\n", await rig.Server.GetAsync(journal), StringComparison.Ordinal);
        Assert.True(await ExpiryAsync(Key) > leaseExpiry);
        Assert.Equal(minutesEarly, Math.Round((await ExpiryAsync(Key) - await ExpiryAsync(journal)) / 60_000.0));

        async Task<long> ExpiryAsync(string key) =>
            long.Parse(await rig.Server.AskAsync($"PEXPIRETIME {key}"), provider: null);
    }

    /// <summary>The removal has reached only the first master so far.</summary>
    [RedisTheory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Repair_AfterARemovalHasReachedTheMaster_DoesNotReviveTheLease(bool isRevoke, bool hadLease)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        await PlaceEverywhereAsync(rig, store);
        await rig.Server.AskAsync(hadLease ? "PING" : $"DEL {Key}");
        await rig.Server.AskAsync(hadLease ? "PING" : $"SET {Fence} 5000|5000|{Rival}|{Rival}||rival");
        var removal = isRevoke ? Commands.Revoke("k", Lease) : Commands.Remove("k", Lease.Lease, TimeSpan.MaxValue);
        await GuardsOf(store)[0].Master.RunAsync(removal, LockRequests.Patience);

        await RepairAsync(store, Commands.Place("k", Lease));

        Assert.Null(await rig.Server.GetAsync(Key));
    }

    [RedisTheory]
    [InlineData(0, "SET lock:k theirs PX 480000", "theirs")]
    [InlineData(0, $"SET {Fence} theirs", null)]
    [InlineData(1, "DEL lock:k", null)]
    [InlineData(2, $"DEL {QuorumMarker.Key}", null)]
    public async Task Repair_OfATakenKeyOrWithoutAMajorityOfVoters_WritesNothing(int at, string change, string? value)
    {
        await using var rig = await QuorumRig.StartAsync();
        await PlaceEverywhereAsync(rig, await OpenAsync(rig));
        await rig.Server.AskAsync($"DEL {Key} {Fence}");
        await rig.Servers[at].AskAsync(change);
        var store = rig.Store(QuorumRig.Excluding);
        await store.UntilStatusAsync(Voter, Voter, at == 2 ? Young : Voter);

        await RepairAsync(store, Commands.Place("k", Lease));

        Assert.Equal(value, await rig.Server.GetAsync(Key));
    }

    /// <summary>The restarted master cannot show that the lease has ended. In a later epoch, another activation has
    /// added a hold, and may have had that master's vote.</summary>
    [RedisTheory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task Removal_ThatAMasterMissedBesideARestartedOne_IsRepeatedWithItsCondition(int epoch, bool isRemoved)
    {
        await using var rig = await QuorumRig.StartAsync();
        var placed = Commands.Place("k", Lease with { TokenBlock = epoch });
        await WriteAsync(GuardsOf(await OpenAsync(rig)).Take(1), placed);
        await rig.Servers[2].AskAsync($"DEL {QuorumMarker.Key}");
        var store = rig.Store(QuorumRig.Excluding);
        await store.UntilStatusAsync(Voter, Voter, Young);
        var removal = new StoreEffect { Lease = Lease.Lease, OldEpoch = 1, OldLeftAtMost = TimeSpan.MaxValue };

        await RepairAsync(store, Commands.Release("k", removal));

        Assert.Equal(isRemoved ? null : Lease.Lease.Reveal(), await rig.Server.GetAsync(Key));
    }

    private static IReadOnlyList<QuorumGuard> GuardsOf(ILeaseStore store) => ((RedlockLeaseStore)store).Voters;

    private static async Task WriteAsync(IEnumerable<QuorumGuard> guards, LeaseCommand command)
    {
        foreach (var guard in guards)
        {
            Assert.Equal(MasterResultCode.Done, (await guard.Master.RunAsync(command, LockRequests.Patience)).Answer);
        }
    }

    private static Task<RepairOutcome> RepairAsync(ILeaseStore store, LeaseCommand missed)
    {
        var changes = new MissedChanges(missed.Key);
        changes.Add(missed, wasSent: true, startedAt: default);
        var guards = GuardsOf(store);
        return new LockRepair(guards[0], [.. guards.Skip(1)], Commands, LockRequests.Patience).RunAsync(changes);
    }

    private static async Task<ILeaseStore> OpenAsync(RedisRig rig)
    {
        var store = rig.Store(QuorumRig.Excluding);
        await store.UntilStatusAsync(Voter, Voter, Voter);
        return store;
    }

    private static async Task PlaceEverywhereAsync(RedisRig rig, ILeaseStore store)
    {
        await store.PlaceAsync("k", Lease);
        await Task.WhenAll(rig.Servers.Select(static server => server.UntilValueAsync(Key, Lease.Lease.Reveal())));
    }

    private static async Task WithoutFirstMasterAsync(RedisRig rig, ILeaseStore store, Func<Task> change)
    {
        await rig.Server.AskAsync("ACL SETUSER default -evalsha -eval");
        await change();
        var calls = GuardsOf(store)[0].Master.Changes;
        await Poll.UntilAsync(() => calls.Count == 0, "the failure of its calls", LockRequests.Patience);
        await rig.Server.AskAsync("ACL SETUSER default +@all");
    }
}
