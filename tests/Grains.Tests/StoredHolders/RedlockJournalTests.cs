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

    private static LockRequest RequestFor(LockMode mode) =>
        mode == LockMode.Semaphore ? Permit(2) : new() { Id = RequestId.New(), Mode = mode, Ttl = Ttl };

    /// <summary>Makes these masters fail every script, and lets the others run them.</summary>
    private static Task FailAsync(ActorsOnOneStore key, params int[] failing) => Task.WhenAll(key.Masters.Select(
        (master, at) => master.AskAsync($"ACL SETUSER default {(failing.Contains(at) ? "-evalsha -eval" : "+@all")}")));

    /// <summary>A write needs only a majority, so a master may get it later.</summary>
    private static Task UntilAllAgreeAsync(ActorsOnOneStore key, LeaseId holder) =>
        Task.WhenAll(key.Masters.Select(master => Poll.UntilAsync(
            async () => (await master.GetAsync(RedisJournalTests.KeyOf(holder)))
                ?.Contains(holder.Reveal(), StringComparison.Ordinal) == true,
            "the holder's record",
            Ttl / 5)));
}
