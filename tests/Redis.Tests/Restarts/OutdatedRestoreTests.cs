using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A silo that has missed the end of its lease restores it after a data loss, before the standby restores the
/// later one.</summary>
public sealed class OutdatedRestoreTests
{
    private static readonly LockKey Key = "k";
    private static readonly LockMode[] Modes = [LockMode.Exclusive, LockMode.Shared, LockMode.Semaphore];

    public static IEnumerable<object[]> Pairs =>
        from outdated in Modes
        from later in Modes
        select new object[] { outdated, later };

    [RedisTheory]
    [MemberData(nameof(Pairs))]
    public async Task Restore_OfALaterLease_ReplacesTheOutdatedOne(LockMode outdated, LockMode later)
    {
        await using var rig = await RedisRig.StartAsync();
        var (grainStore, standbyStore) = (Store(rig), Store(rig));
        var (grain, standby) = (rig.Activate(grainStore, Key), rig.Activate(standbyStore, Key));
        var ended = (await grain.AcquireAsync(LockRequests.In(outdated)).Soon()).Grant!;
        Assert.Equal(ReleaseOutcome.Released, (await standby.ReleaseAsync(ended.LeaseId).Soon()).Outcome);
        var held = (await standby.AcquireAsync(LockRequests.In(later)).Soon()).Grant!;

        await rig.FlushAsync();
        Assert.True(await grainStore.Find<IDetectsDataLoss>()!.ProbeAsync(Key));
        await Poll.UntilAsync(
            async () => await rig.Server.AskAsync("EXISTS lock:k") == "1", "the outdated lease", LockRequests.Patience);

        Assert.Equal(RenewOutcome.Renewed, (await standby.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);
        Assert.Equal(RenewOutcome.Lost, (await grain.RenewAsync(ended.LeaseId, ended.Ttl).Soon()).Outcome);
        Assert.Equal(ReleaseOutcome.Released, (await standby.ReleaseAsync(held.LeaseId).Soon()).Outcome);
        Assert.Equal("0", await rig.Server.AskAsync("EXISTS lock:k"));
    }

    /// <summary>A claim raises the fencing counter to the tokens that its activation has proposed in vain.</summary>
    [RedisTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Restore_OfALaterLease_ReplacesOutdatedReadersWithAHigherFencingCounter(LockMode later)
    {
        await using var rig = await RedisRig.StartAsync();
        var grainStore = Store(rig);
        var (grain, standby) = (rig.Activate(grainStore, Key), rig.Activate(Store(rig), Key));
        var ended = (await grain.AcquireAsync(LockRequests.In(LockMode.Shared)).Soon()).Grant!;
        Assert.Equal(ReleaseOutcome.Released, (await standby.ReleaseAsync(ended.LeaseId).Soon()).Outcome);
        var held = (await standby.AcquireAsync(LockRequests.In(later)).Soon()).Grant!;
        await rig.FlushAsync();
        Assert.Equal(RenewOutcome.Renewed, (await grain.RenewAsync(ended.LeaseId, ended.Ttl).Soon()).Outcome);
        var claim = LeaseWrites.Of(1) with
        {
            Verb = StoreVerb.Extend,
            Lease = (await grainStore.LoadAsync(Key)).Lease!.Lease,
            Token = ended.Token,
            Fence = new(held.Token.Value + 1),
        };
        Assert.Equal(StoreOutcome.Done, (await grainStore.ExtendAsync(Key, claim)).Outcome);

        Assert.Equal(RenewOutcome.Renewed, (await standby.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);
        Assert.Equal(RenewOutcome.Lost, (await grain.RenewAsync(ended.LeaseId, ended.Ttl).Soon()).Outcome);
    }

    /// <summary>The record of a semaphore's fencing counter keeps the id from before a claim.</summary>
    [RedisTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Restore_OfALaterLease_ReplacesOutdatedPermitsWithANewId(LockMode later)
    {
        await using var rig = await RedisRig.StartAsync();
        var (grain, standby) = (rig.Activate(Store(rig), Key), rig.Activate(Store(rig), Key));
        var ended = (await grain.AcquireAsync(LockRequests.In(LockMode.Semaphore)).Soon()).Grant!;
        Assert.Equal(ReleaseOutcome.Released, (await standby.ReleaseAsync(ended.LeaseId).Soon()).Outcome);
        var held = (await standby.AcquireAsync(LockRequests.In(later)).Soon()).Grant!;
        await rig.FlushAsync();
        Assert.Equal(RenewOutcome.Renewed, (await grain.RenewAsync(ended.LeaseId, ended.Ttl).Soon()).Outcome);
        var migrated = rig.Activate(Store(rig), Key);
        Assert.Equal(RenewOutcome.Renewed, (await migrated.RenewAsync(ended.LeaseId, ended.Ttl).Soon()).Outcome);

        Assert.Equal(RenewOutcome.Renewed, (await standby.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);
        Assert.Equal(RenewOutcome.Lost, (await migrated.RenewAsync(ended.LeaseId, ended.Ttl).Soon()).Outcome);
    }

    /// <summary>A promoted replica has the reservation that the lease had replaced. Any other value is a third party's.
    /// </summary>
    [RedisTheory]
    [InlineData(LockMode.Exclusive, "turn:0123456789abcdef", RenewOutcome.Renewed)]
    [InlineData(LockMode.Shared, "turn:0123456789abcdef", RenewOutcome.Renewed)]
    [InlineData(LockMode.Semaphore, "turn:0123456789abcdef", RenewOutcome.Renewed)]
    [InlineData(LockMode.Exclusive, "turn:left", RenewOutcome.Lost)]
    public async Task Restore_ReplacesOnlyAReservationOfTheWaitQueue(LockMode mode, string value, RenewOutcome outcome)
    {
        await using var rig = await RedisRig.StartAsync();
        var actor = rig.Activate(Store(rig), Key);
        var held = (await actor.AcquireAsync(LockRequests.In(mode)).Soon()).Grant!;

        var failover = $"redis.call('FLUSHALL') return redis.call('SET', 'lock:k', '{value}')";
        await rig.WipeAsync(() => rig.Server.AskAsync($"EVAL \"{failover}\" 0"));

        Assert.Equal(outcome, (await actor.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);
    }

    [RedisFact]
    public async Task Revoke_InAGracePeriod_IsNotUndoneByAnActivationThatHasLoadedTheLease()
    {
        await using var rig = await RedisRig.StartAsync();
        var (grain, standby) = (rig.Activate(Store(rig), Key), rig.Activate(Store(rig), Key));
        var held = (await grain.AcquireAsync(LockRequests.In(LockMode.Exclusive)).Soon()).Grant!;
        Assert.True(await standby.LoadAsync());
        await rig.FlushAsync();
        Assert.Equal(RenewOutcome.Renewed, (await grain.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);

        Assert.Equal(RevokeOutcome.Revoked, await grain.RevokeAsync(held.Token));

        Assert.Equal(RenewOutcome.Lost, (await standby.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);
    }

    /// <param name="raisedBy">How far the counter is above the upgrade's token: by 0 after the upgrade was undone, and
    /// by 1 after a claim of the read lease.</param>
    [RedisTheory]
    [InlineData(false, 0)]
    [InlineData(false, 1)]
    [InlineData(true, 1)]
    public async Task Restore_OfAnUpgrade_ReplacesItsReadLeaseOnlyIfItCannotHaveBeenUndone(bool isGranted, int raisedBy)
    {
        await using var rig = await RedisRig.StartAsync();
        var store = Store(rig);
        var actor = rig.Activate(store, Key);
        var reader = (await actor.AcquireAsync(LockRequests.In(LockMode.Upgradeable)).Soon()).Grant!;
        await rig.FlushAsync();
        Assert.Equal(RenewOutcome.Renewed, (await actor.RenewAsync(reader.LeaseId, reader.Ttl).Soon()).Outcome);
        var upgrade = LeaseWrites.Of(1) with
        {
            Verb = StoreVerb.Extend,
            Lease = reader.LeaseId,
            Token = new(reader.Token.Value + 1),
        };
        var readers = (await store.LoadAsync(Key)).Lease!.Lease;
        var counter = new FencingToken(upgrade.Token.Value + raisedBy);
        var undoing = upgrade with { Lease = readers, Token = reader.Token, Fence = counter };
        Assert.Equal(StoreOutcome.Done, (await store.ExtendAsync(Key, undoing)).Outcome);

        var reply = await store.ExtendAsync(Key, isGranted ? GrantedExtensions.Of(upgrade) : upgrade);

        Assert.Equal(isGranted ? StoreOutcome.Done : StoreOutcome.Refused, reply.Outcome);
        Assert.Equal(isGranted ? upgrade.Lease : readers, (await store.LoadAsync(Key)).Lease?.Lease);
    }

    [RedisTheory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Restore_OfALeaseThatWasRemovedWithoutItsLastHolder_Succeeds(LockMode mode)
    {
        await using var rig = await RedisRig.StartAsync();
        var (grain, standby) = (rig.Activate(Store(rig), Key), rig.Activate(Store(rig), Key));
        var request = LockRequests.In(mode);
        var known = (await grain.AcquireAsync(request).Soon()).Grant!;
        Assert.Equal(RenewOutcome.Renewed, (await standby.RenewAsync(known.LeaseId, known.Ttl).Soon()).Outcome);
        var missed = (await standby.AcquireAsync(request with { Id = RequestId.New() }).Soon()).Grant!;

        await rig.FlushAsync();
        Assert.Equal(RenewOutcome.Renewed, (await grain.RenewAsync(known.LeaseId, known.Ttl).Soon()).Outcome);
        Assert.Equal(ReleaseOutcome.Released, (await grain.ReleaseAsync(known.LeaseId).Soon()).Outcome);
        Assert.Equal("0", await rig.Server.AskAsync("EXISTS lock:k"));

        Assert.Equal(RenewOutcome.Renewed, (await standby.RenewAsync(missed.LeaseId, missed.Ttl).Soon()).Outcome);
    }

    /// <summary>An activation raises the token of a shared lease when its claim finds a higher fencing counter.
    /// </summary>
    [RedisTheory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Restore_OfTheSameSharedLeaseWithAHigherToken_DoesNotReplaceIt(LockMode mode)
    {
        await using var rig = await RedisRig.StartAsync();
        var store = Store(rig);
        var actor = rig.Activate(store, Key);
        var held = (await actor.AcquireAsync(LockRequests.In(mode)).Soon()).Grant!;
        await rig.FlushAsync();
        Assert.Equal(RenewOutcome.Renewed, (await actor.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);
        var restored = await store.LoadAsync(Key);
        var id = restored.Lease!.Lease.Reveal();
        Assert.True(LeaseId.TryParse($"{id[..16]}{(id[16] == '0' ? '1' : '0')}{id[17..]}", out var ofOtherActivation));

        var reply = await store.ExtendAsync(Key, LeaseWrites.Of(1) with
        {
            Verb = StoreVerb.Extend,
            Lease = ofOtherActivation,
            Token = new(restored.Fence.Value + 1),
        });

        Assert.Equal(StoreOutcome.Refused, reply.Outcome);
        Assert.Equal(restored.Lease.Lease, (await store.LoadAsync(Key)).Lease?.Lease);
    }

    [RedisTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Renewal_ThatRestoresItsLease_IsAnsweredAfterTheLossWasReported(LockMode mode)
    {
        await using var rig = await RedisRig.StartAsync();
        var store = Store(rig);
        var actor = rig.Activate(store, Key);
        var held = (await actor.AcquireAsync(LockRequests.In(mode)).Soon()).Grant!;
        var isReported = false;
        store.Find<IDetectsDataLoss>()!.DataLost += loss => isReported |= !loss.IsFirstContact;
        await rig.FlushAsync();

        Assert.Equal(RenewOutcome.Renewed, (await actor.RenewAsync(held.LeaseId, held.Ttl).Soon()).Outcome);

        Assert.True(isReported);
    }

    /// <summary>Its clock stands still, so that no poll notices the loss.</summary>
    private static ILeaseStore Store(RedisRig rig) => rig.Store(
        static options => options with { YoungMasters = YoungMasters.Exclude, GracePeriod = TimeSpan.FromMinutes(5) },
        time: new SimClock());
}
