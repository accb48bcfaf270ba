using LockActors.TestKit;
using static LockActors.Grains.Tests.StoredHolders.ActorsOnOneStore;

namespace LockActors.Grains.Tests.StoredHolders;

/// <summary>The key in which Redis keeps the holders of a shared lease.</summary>
public sealed class RedisJournalTests
{
    /// <summary>The user that the manual of release 0.6 describes has neither command.</summary>
    [RedisFact]
    public async Task Holders_WithoutAppendAndGetRange_AreRecorded()
    {
        await using var key = await StartAsync(StoreKind.Redis);
        await key.Masters[0].AskAsync("ACL SETUSER default -append -getrange");
        var first = key.Activate();
        var one = await TakeAsync(first, Permit(3));
        var two = await TakeAsync(first, Permit(3));
        var next = key.Activate();

        await TakeAsync(next, Permit(3));

        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, one));
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, two));
    }

    [RedisFact]
    public async Task Holders_WhoseKeyIsForbidden_AreServedAndUnknownAfterACrash()
    {
        await using var key = await StartAsync(StoreKind.Redis);
        await key.Masters[0].AskAsync("ACL SETUSER default resetkeys ~lock:* ~*:fence ~*:line ~{lock:}*");
        var first = key.Activate();
        await TakeAsync(first, Permit(2));
        var two = await TakeAsync(first, Permit(2));

        Assert.True((await key.Activate().ReleaseAsync(two)).StaysHeldFor > TimeSpan.Zero);
    }

    [RedisFact]
    public async Task Permit_WhoseKeyIsForbiddenAndThatIsRenewedAfterALoad_IsCountedByTheClaim()
    {
        await using var key = await StartAsync(StoreKind.Redis);
        await key.Masters[0].AskAsync("ACL SETUSER default resetkeys ~lock:* ~*:fence ~*:line ~{lock:}*");
        var first = key.Activate();
        var one = await TakeAsync(first, Permit(2) with { Ttl = Ttl / 5 });
        var two = await TakeAsync(first, Permit(2) with { Ttl = Ttl / 5 });
        var next = key.Activate();
        Assert.True(await next.LoadAsync());
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(first, one));
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, two));

        ((SimClock)key.LastTable.Time).Advance(Ttl / 2);

        Assert.Equal(LockOutcome.Busy, (await next.AcquireAsync(Permit(2))).Outcome);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, one));
    }

    [RedisTheory]
    [InlineData(StoreKind.Redis)]
    [InlineData(StoreKind.Redlock)]
    public async Task Journal_ThatIsLost_IsWrittenWholeWithTheNextChange(StoreKind store)
    {
        await using var key = await StartAsync(store);
        var first = key.Activate();
        var one = await TakeAsync(first, Permit(3));
        await Task.WhenAll(key.Masters.Select(master => master.AskAsync($"DEL {KeyOf(one)}")));

        await RenewAsync(first, one);

        await TakeAsync(key.Activate(), Permit(3));
    }

    [RedisTheory]
    [InlineData("PEXPIRE {0} 100000")]
    [InlineData("SETRANGE {0} 0 damaged")]
    [InlineData("APPEND {0} damaged")]
    public async Task Journal_ThatItsLeaseOutlastsOrThatIsDamaged_IsNotTrusted(string command)
    {
        await using var key = await StartAsync(StoreKind.Redis);
        var one = await TakeAsync(key.Activate(), Permit(3));
        await key.Masters[0].AskAsync(command.Replace("{0}", KeyOf(one), StringComparison.Ordinal));
        var next = key.Activate();

        Assert.Null((await next.AcquireAsync(Permit(3))).Grant);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, one));
    }

    [RedisTheory]
    [InlineData("release")]
    [InlineData("hand-off")]
    [InlineData("revoke")]
    public async Task Journal_WhenItsLeaseEnds_IsDeleted(string end)
    {
        await using var key = await StartAsync(StoreKind.Redis);
        var first = key.Activate();
        var one = await TakeAsync(first, Permit(2));
        var writer = end == "hand-off" ? TakeAsync(first, new() { Id = RequestId.New(), Ttl = Ttl, Wait = Ttl }) : null;
        Assert.EndsWith("1", await key.Masters[0].AskAsync($"EXISTS {KeyOf(one)}"), StringComparison.Ordinal);

        await (end == "revoke" ? key.Activate().RevokeAsync(null).AsTask() : (Task)first.ReleaseAsync(one).AsTask());
        await (writer ?? Task.CompletedTask);

        Assert.EndsWith("0", await key.Masters[0].AskAsync($"EXISTS {KeyOf(one)}"), StringComparison.Ordinal);
    }

    /// <summary>The lease of another cluster keeps the lock's first token, so both leases have the same one.</summary>
    [RedisTheory]
    [InlineData(LockMode.Semaphore)]
    [InlineData(LockMode.Shared)]
    public async Task Lease_ThatAStandbyHasEnded_IsNotRestoredBesideItsSuccessor(LockMode mode)
    {
        await using var key = await StartAsync(StoreKind.Redis);
        var request = mode == LockMode.Semaphore ? Permit(3) : RequestFor(mode);
        await TakeAsync(key.Activate(service: 2), request);
        var (grain, standby) = (key.Activate(), key.Activate());
        var ended = await TakeAsync(grain, request with { Id = RequestId.New() });
        Assert.Equal(ReleaseOutcome.Released, (await standby.ReleaseAsync(ended)).Outcome);
        var held = await TakeAsync(standby, request with { Id = RequestId.New() });

        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(grain, held));
        Assert.Equal(RenewOutcome.Lost, await RenewAsync(grain, ended));
    }

    [RedisTheory]
    [InlineData(LockMode.Semaphore)]
    [InlineData(LockMode.Shared)]
    public async Task Holder_ThatASnapshotMissed_KeepsItsShare(LockMode mode)
    {
        await using var key = await StartAsync(StoreKind.Redis);
        var first = key.Activate();
        var listed = await TakeAsync(first, RequestFor(mode));
        await key.Masters[0].AskAsync("SAVE");
        var missed = await TakeAsync(first, RequestFor(mode));
        await key.CrashAsync();

        await key.Masters[0].RestartWithItsFolderAsync();

        var next = key.Activate();
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, listed));
        if (mode == LockMode.Shared)
        {
            await next.ReleaseAsync(listed);
        }

        var rival = RequestFor(mode == LockMode.Shared ? LockMode.Exclusive : mode);
        Assert.Equal(LockOutcome.Busy, (await next.AcquireAsync(rival)).Outcome);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, missed));
    }

    [RedisTheory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Journal_ThatIsOneWriteBehindOnOneMaster_IsReadFromAnother(int master)
    {
        await using var key = await StartAsync(StoreKind.Redlock);
        var first = key.Activate();
        var one = await TakeAsync(first, Permit(2));

        var missed = await MissAsync([key.Masters[master]], one, () => TakeAsync(first, Permit(2)));

        var next = key.Activate();
        Assert.Equal(2, (await next.DescribeAsync())!.HolderCount);
        Assert.Equal(LockOutcome.Busy, (await next.AcquireAsync(Permit(2))).Outcome);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, missed));
    }

    [RedisTheory]
    [InlineData(StoreKind.Redis)]
    [InlineData(StoreKind.Redlock)]
    public async Task Journal_ThatIsOneWriteBehindItsWriter_IsNotContinuedWithAGap(StoreKind store)
    {
        await using var key = await StartAsync(store);
        var first = key.Activate();
        var one = await TakeAsync(first, Permit(4));
        var missed = await MissAsync(key.Masters, one, () => TakeAsync(first, Permit(4)));

        await TakeAsync(first, Permit(4));

        var next = key.Activate();
        Assert.Equal(3, (await next.DescribeAsync())!.HolderCount);
        await TakeAsync(next, Permit(4));
        Assert.Equal(LockOutcome.Busy, (await next.AcquireAsync(Permit(4))).Outcome);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, missed));
    }

    private static LockRequest RequestFor(LockMode mode) =>
        mode == LockMode.Semaphore ? Permit(2) : new() { Id = RequestId.New(), Mode = mode, Ttl = Ttl };

    /// <summary>Grants a lease, and then resets the journal on some masters to what it was before.</summary>
    private static async Task<LeaseId> MissAsync(List<RedisServer> masters, LeaseId holder, Func<Task<LeaseId>> grant)
    {
        // A grant needs only a majority, so a master may get its write later.
        await Task.WhenAll(masters.Select(master => Poll.UntilAsync(
            async () => await master.AskAsync($"COPY {KeyOf(holder)} earlier") == "1", "the journal", Ttl / 5)));
        var granted = await grant();
        foreach (var master in masters)
        {
            await master.AskAsync($"PEXPIRE earlier {2 * Ttl.TotalMilliseconds}");
            await master.AskAsync($"RENAME earlier {KeyOf(holder)}");
        }

        return granted;
    }

    internal static string KeyOf(LeaseId holder) => $"{{lock:k}}:holders:{holder.Reveal()[..16]}";
}
