using LockActors.TestKit;
using static LockActors.Grains.Tests.StoredHolders.ActorsOnOneStore;

namespace LockActors.Grains.Tests.StoredHolders;

/// <summary>An activation has loaded an epoch of a scope that only one master has.</summary>
public sealed class RedlockScopeTests
{
    private readonly LockRequest _outer = Exclusive() with { ReentrancyScope = ReentrancyScope.New() };

    [RedisFact]
    public async Task Hold_ThatIsConfirmedAfterTheLoad_ExcludesOthers()
    {
        await using var key = await StartAsync(StoreKind.Redlock);
        var owner = key.Activate();
        var lease = await TakeAsync(owner, _outer);
        var inner = _outer with { Id = RequestId.New(), NeedsConfirm = true, AlwaysConfirms = true, IsOverdue = true };
        await TakeAsync(owner, inner);
        await UntilAllListAsync(key, lease, $"S U {inner.Id.Value:N}");
        await ReleaseOnOneMasterAsync(key, lease, _outer.Id);
        var next = key.Activate();
        await next.LoadAsync();

        Assert.Equal(RenewOutcome.Renewed, (await owner.ConfirmAsync(lease)).Outcome);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, lease));
        ((SimClock)key.LastTable.Time).Advance(2 * LockLimits.Default.ConfirmWindow);

        Assert.Equal(LockOutcome.Busy, (await next.AcquireAsync(Exclusive())).Outcome);
    }

    [RedisFact]
    public async Task Hold_ThatIsReleasedAfterTheLoad_StaysReleased()
    {
        await using var key = await StartAsync(StoreKind.Redlock);
        var owner = key.Activate();
        var lease = await TakeAsync(owner, _outer);
        var (second, third) = (_outer with { Id = RequestId.New() }, _outer with { Id = RequestId.New() });
        await TakeAsync(owner, second);
        await TakeAsync(owner, third);
        await UntilAllListAsync(key, lease, $"S H {third.Id.Value:N}");
        await ReleaseOnOneMasterAsync(key, lease, third.Id);
        var next = key.Activate();
        await next.LoadAsync();

        Assert.Equal(ReleaseOutcome.Released, (await owner.ReleaseAsync(lease, second.Id)).Outcome);
        await next.ReleaseAsync(lease, _outer.Id);

        Assert.Equal(LockOutcome.Granted, (await next.AcquireAsync(Exclusive())).Outcome);
    }

    private static LockRequest Exclusive() => new() { Id = RequestId.New(), Ttl = Ttl };

    private static async Task ReleaseOnOneMasterAsync(ActorsOnOneStore key, LeaseId lease, RequestId hold)
    {
        var actor = key.Activate();
        await actor.LoadAsync();
        var failing = key.Masters.Skip(1);
        await Task.WhenAll(failing.Select(static one => one.AskAsync("ACL SETUSER default -evalsha -eval")));
        await actor.ReleaseAsync(lease, hold);
        await Task.WhenAll(key.Masters.Select(static one => one.AskAsync("ACL SETUSER default +@all")));
    }

    private static Task UntilAllListAsync(ActorsOnOneStore key, LeaseId lease, string line) =>
        Task.WhenAll(key.Masters.Select(master => Poll.UntilAsync(
            async () => (await master.GetAsync(RedisJournalTests.KeyOf(lease)))
                ?.Contains(line, StringComparison.Ordinal) == true,
            "the hold's record",
            ApplicationCluster.Patience)));
}
