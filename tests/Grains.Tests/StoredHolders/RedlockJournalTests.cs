using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;
using static LockActors.Grains.Tests.StoredHolders.ActorsOnOneStore;

namespace LockActors.Grains.Tests.StoredHolders;

/// <summary>The holders of a shared lease on a quorum whose masters have received different writes.</summary>
public sealed class RedlockJournalTests
{
    private static readonly TimeSpan ShortTtl = Ttl / 3;

    [RedisFact]
    public async Task Permit_WhileOneMasterHasMissedAWriteAndAnotherFails_KeepsTheLimit()
    {
        await using var key = await StartAsync(StoreKind.Redlock);
        var first = key.Activate();
        await UntilAllAgreeAsync(key, await TakeAsync(first, Permit(2) with { Ttl = ShortTtl }));
        await key.Masters[2].AskAsync("SAVE");
        await UntilAllAgreeAsync(key, await TakeAsync(first, Permit(2)));
        await key.CrashAsync();
        await key.Masters[2].RestartWithItsFolderAsync();

        await FailAsync(key, 0);

        Assert.Equal(LockOutcome.Busy, (await key.Activate().AcquireAsync(Permit(2))).Outcome);
    }

    [RedisTheory]
    [InlineData(LockMode.Semaphore)]
    [InlineData(LockMode.Shared)]
    public async Task Holder_AfterALongerWriteThatReachedOneMaster_KeepsItsShare(LockMode mode)
    {
        await using var key = await StartAsync(StoreKind.Redlock);
        var first = key.Activate();
        var holder = await TakeAsync(first, RequestFor(mode) with { Ttl = ShortTtl });
        await UntilAllAgreeAsync(key, holder);
        await FailAsync(key, 1, 2);
        Assert.Equal(LockOutcome.Unavailable, (await first.AcquireAsync(RequestFor(mode))).Outcome);
        await key.CrashAsync();

        await FailAsync(key);

        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(key.Activate(), holder));
    }

    [RedisFact]
    public async Task Holder_AfterARepairHasCopiedALongerWrite_KeepsItsShare()
    {
        await using var key = await StartAsync(StoreKind.Redlock);
        var first = key.Activate();
        await FailAsync(key, 2);
        var holder = await TakeAsync(first, Permit(2) with { Ttl = ShortTtl });
        await FailAsync(key, 1, 2);
        Assert.Equal(LockOutcome.Unavailable, (await first.AcquireAsync(Permit(2))).Outcome);
        await FailAsync(key);
        await Poll.UntilAsync(async () => await key.Masters[2].GetAsync("lock:k") is not null, "the repair", Ttl / 5);
        await key.CrashAsync();

        await FailAsync(key, 0);

        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(key.Activate(), holder));
    }

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Holder_WhileAFailedClaimMayHaveAMajority_IsNotLost(bool hasOwnerCrashed)
    {
        await using var key = await StartAsync(StoreKind.Redlock);
        var one = await TakeAsync(key.Activate(), Permit(2));
        await UntilAllAgreeAsync(key, one);

        var (loser, owner) = (key.Activate(), key.Activate());
        await ClaimOnOneMasterAsync(key, loser, one, master: 0);
        var two = await TakeAsync(owner, Permit(2));

        await FailAsync(key, 2);

        // A call about an unknown lease loads the key.
        var next = hasOwnerCrashed ? key.Activate() : owner;
        await next.ReleaseAsync(LeaseId.New());
        Assert.NotEqual(RenewOutcome.Lost, await RenewAsync(next, two));
        await FailAsync(key);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, two));
    }

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Holder_OnABareMajorityThatAFailedClaimHasSplit_IsRenewed(bool hasOwnerCrashed)
    {
        await using var key = await StartAsync(StoreKind.Redlock);
        var owner = key.Activate();
        var holder = await TakeAsync(owner, Permit(2));
        await UntilAllAgreeAsync(key, holder);
        await key.Masters[2].AskAsync("FLUSHALL");

        await ClaimOnOneMasterAsync(key, key.Activate(), holder, master: 0);

        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(hasOwnerCrashed ? key.Activate() : owner, holder));
    }

    [RedisTheory]
    [InlineData(LockMode.Semaphore)]
    [InlineData(LockMode.Shared)]
    public async Task Holder_AfterFailedClaimsHaveLeftAnotherIdOnEachMaster_IsRenewedAndKeepsOthersOut(LockMode mode)
    {
        await using var key = await StartAsync(StoreKind.Redlock);
        var holder = await TakeAsync(key.Activate(), RequestFor(mode));
        await UntilAllAgreeAsync(key, holder);
        var (first, second) = (key.Activate(), key.Activate());
        await second.LoadAsync();
        await ClaimOnOneMasterAsync(key, first, holder, master: 0);
        await FailAsync(key, 0, 2);
        Assert.Equal(RenewOutcome.Unavailable, await RenewAsync(second, holder));
        await key.CrashAsync();
        await FailAsync(key);
        var ids = await Task.WhenAll(key.Masters.Select(static master => master.GetAsync("lock:k")));
        Assert.Equal(3, ids.Distinct().Count());

        var next = key.Activate();

        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, holder));
        var rival = mode == LockMode.Semaphore ? Permit(2) with { Permits = 2 } : RequestFor(LockMode.Exclusive);
        Assert.Equal(LockOutcome.Busy, (await next.AcquireAsync(rival)).Outcome);
    }

    [RedisFact]
    public async Task Holder_AtAnOutdatedOwnerWhileAMasterFails_IsNotLost()
    {
        await using var key = await StartAsync(StoreKind.Redlock);
        var outdated = key.Activate();
        await UntilAllAgreeAsync(key, await TakeAsync(outdated, Permit(2)));
        await FailAsync(key, 0);
        var two = await TakeAsync(key.Activate(), Permit(2));
        await CloseLastStoreAsync(key);

        await FailAsync(key, 2);

        Assert.Equal(RenewOutcome.Unavailable, await RenewAsync(outdated, two));
        await FailAsync(key);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(outdated, two));
    }

    [RedisTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Upgradeable)]
    public async Task Writer_WhileOneMasterHasAnEndedLeaseAndAnotherFails_IsNotLost(LockMode mode)
    {
        await using var key = await StartAsync(StoreKind.Redlock);
        var first = key.Activate();
        var isUpgrade = mode == LockMode.Upgradeable;
        var earlier = await TakeAsync(first, RequestFor(isUpgrade ? LockMode.Shared : mode));
        await UntilAllHaveALeaseAsync(key);
        await FailAsync(key, 0);
        var reader = isUpgrade ? await TakeAsync(first, RequestFor(mode)) : default;
        await first.ReleaseAsync(earlier);
        var writer = await TakeAsync(first, RequestFor(mode) with { Raises = reader });
        await key.CrashAsync();

        await FailAsync(key, 2);

        var next = key.Activate();
        Assert.Equal(RenewOutcome.Unavailable, await RenewAsync(next, writer));
        await FailAsync(key);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, writer));
    }

    [RedisFact]
    public async Task Writer_WhileOneMasterHasAThirdPartyVoteAndAnotherFails_IsNotLost()
    {
        await using var key = await StartAsync(StoreKind.Redlock);
        await key.Masters[0].AskAsync("SET lock:k vote PX 300000");
        var writer = await TakeAsync(key.Activate(), RequestFor(LockMode.Exclusive));
        await key.CrashAsync();

        await FailAsync(key, 2);

        var next = key.Activate();
        Assert.Equal(RenewOutcome.Unavailable, await RenewAsync(next, writer));
        await FailAsync(key);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, writer));
    }

    [RedisTheory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Reader_OnABareMajorityThatAFailedUpgradeHasSplit_IsRenewed(int upgraded)
    {
        await using var key = await StartAsync(StoreKind.Redlock);
        var owner = key.Activate();
        var reader = await TakeAsync(owner, RequestFor(LockMode.Upgradeable));
        await UntilAllAgreeAsync(key, reader);
        await key.Masters[2].AskAsync("FLUSHALL");
        await FailAsync(key, 1 - upgraded, 2);
        Assert.True(LeaseId.TryParse(await key.Masters[0].GetAsync("lock:k"), out var shared));

        // The store is called directly, because an actor would undo the upgrade.
        var upgrade = new StoreEffect
        {
            Verb = StoreVerb.Replace,
            Lease = reader,
            Old = shared,
            OldLeftAtMost = TimeSpan.MaxValue,
            Token = new(owner.Fence.Value + 1_000_000),
            TokenBlock = 1,
            Ttl = Ttl,
            Request = RequestId.New(),
        };
        Assert.NotEqual(StoreOutcome.Done, (await key.LastTable.Store.ReplaceAsync(owner.Key, upgrade)).Outcome);
        await Poll.UntilAsync(
            async () => await key.Masters[upgraded].GetAsync("lock:k") == reader.Reveal(), "the upgrade", Ttl / 5);
        await key.CrashAsync();

        await FailAsync(key);

        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(key.Activate(), reader));
    }

    private static LockRequest RequestFor(LockMode mode) =>
        mode == LockMode.Semaphore ? Permit(2) : new() { Id = RequestId.New(), Mode = mode, Ttl = Ttl };

    private static async Task ClaimOnOneMasterAsync(ActorsOnOneStore key, LockActor actor, LeaseId holder, int master)
    {
        await actor.LoadAsync();
        await FailAsync(key, [.. Enumerable.Range(0, key.Masters.Count).Except([master])]);
        Assert.Equal(RenewOutcome.Unavailable, await RenewAsync(actor, holder));
        await FailAsync(key);
    }

    /// <summary>Makes these masters fail every script, and lets the remaining ones run scripts.</summary>
    private static Task FailAsync(ActorsOnOneStore key, params int[] failing) => Task.WhenAll(key.Masters.Select(
        (master, at) => master.AskAsync($"ACL SETUSER default {(failing.Contains(at) ? "-evalsha -eval" : "+@all")}")));

    /// <summary>Keeps the latest activation from repairing a master.</summary>
    private static ValueTask CloseLastStoreAsync(ActorsOnOneStore key) =>
        ((IAsyncDisposable)key.LastTable.Store).DisposeAsync();

    private static Task UntilAllHaveALeaseAsync(ActorsOnOneStore key) => Task.WhenAll(key.Masters.Select(
        master => Poll.UntilAsync(async () => await master.GetAsync("lock:k") is not null, "the lease", Ttl / 5)));

    /// <summary>A write needs only a majority, so a master may get it later.</summary>
    private static Task UntilAllAgreeAsync(ActorsOnOneStore key, LeaseId holder) =>
        Task.WhenAll(key.Masters.Select(master => Poll.UntilAsync(
            async () => (await master.GetAsync(RedisJournalTests.KeyOf(holder)))
                ?.Contains(holder.Reveal(), StringComparison.Ordinal) == true,
            "the holder's record",
            Ttl / 5)));
}
