using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;
using static LockActors.Grains.Tests.StoredHolders.ActorsOnOneStore;

namespace LockActors.Grains.Tests.StoredHolders;

/// <summary>Every built-in store keeps the holds of a re-entrancy scope.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StoredScopeTests
{
    private readonly LockRequest _outer = Exclusive() with { ReentrancyScope = ReentrancyScope.New() };
    private readonly LockRequest _inner;

    public StoredScopeTests() => _inner = _outer with { Id = RequestId.New() };

    public static TheoryData<StoreKind> Stores => [.. Enum.GetValues<StoreKind>()];

    [RedisTheory]
    [MemberData(nameof(Stores))]
    public async Task Releases_AfterACrash_FreeTheLockWithTheLastOne(StoreKind store)
    {
        await using var key = await StartAsync(store);
        var first = key.Activate();
        var lease = await TakeAsync(first, _outer);
        await TakeAsync(first, _inner);
        await key.CrashAsync();

        Assert.Equal(1, (await key.Activate().ReleaseAsync(lease, _outer.Id)).HoldsLeft);
        Assert.Equal(LockOutcome.Busy, await TryAsync(key.Activate()));
        Assert.Equal(0, (await key.Activate().ReleaseAsync(lease, _inner.Id)).HoldsLeft);
        Assert.Equal(LockOutcome.Granted, await TryAsync(key.Activate()));
    }

    /// <summary>A write of unknown outcome is repeated with the same lease id and epoch, but a higher token.</summary>
    [RedisTheory]
    [MemberData(nameof(Stores))]
    public async Task Reentry_AtAnActivationThatHasMissedARepeatedWrite_GetsItsToken(StoreKind store)
    {
        await using var key = await StartAsync(store);
        var outdated = key.Activate();
        var first = (await outdated.AcquireAsync(_outer)).Grant!;
        var repeated = new StoreEffect
        {
            Verb = StoreVerb.Place,
            Lease = first.LeaseId,
            Token = new(first.Token.Value + 1000),
            TokenBlock = 1,
            Ttl = Ttl,
            ReentrancyScope = _outer.ReentrancyScope,
            Request = _outer.Id,
        };
        Assert.Equal(StoreOutcome.Done, (await key.LastTable.Store.PlaceAsync(outdated.Key, repeated)).Outcome);

        Assert.Equal(repeated.Token, (await outdated.AcquireAsync(_inner)).Grant?.Token);
    }

    [RedisTheory]
    [MemberData(nameof(Stores))]
    public async Task Release_AtAnActivationThatHasMissedAReentry_KeepsTheLock(StoreKind store)
    {
        await using var key = await StartAsync(store);
        var (grain, standby) = (key.Activate(), key.Activate());
        var lease = await TakeAsync(grain, _outer);
        await RenewAsync(standby, lease);
        await TakeAsync(grain, _inner);

        Assert.Equal(1, (await standby.ReleaseAsync(lease, _outer.Id)).HoldsLeft);

        Assert.Equal(LockOutcome.Busy, await TryAsync(standby));
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(grain, lease));
    }

    [RedisTheory]
    [MemberData(nameof(Stores))]
    public async Task Release_AtTheGrantingActivationAfterAReentryElsewhere_KeepsItsWaiterOut(StoreKind store)
    {
        await using var key = await StartAsync(store);
        var (grain, standby) = (key.Activate(), key.Activate());
        var lease = await TakeAsync(grain, _outer);
        var waiter = TakeAsync(grain, Exclusive() with { Wait = Ttl });
        Assert.Equal(lease, await TakeAsync(standby, _inner));

        Assert.Equal(1, (await grain.ReleaseAsync(lease, _outer.Id)).HoldsLeft);

        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(standby, lease));
        await grain.ReleaseAsync(lease, _inner.Id);
        Assert.NotEqual(lease, await waiter.Soon());
    }

    [RedisTheory]
    [MemberData(nameof(Stores))]
    public async Task Reentries_AtTwoActivationsAtOnce_AreAllCounted(StoreKind store)
    {
        await using var key = await StartAsync(store);
        LockActor[] both = [key.Activate(), key.Activate()];
        var lease = await TakeAsync(both[0], _outer);
        var requests = Enumerable.Range(0, 2).Select(_ => _outer with { Id = RequestId.New() }).ToArray();
        await both[1].DescribeAsync();

        var replies = await Task.WhenAll(both.Zip(requests, static (at, request) => at.AcquireAsync(request).AsTask()));

        var granted = replies.Count(static reply => reply.IsGranted);
        Assert.InRange((await key.Activate().ReleaseAsync(lease, _outer.Id)).HoldsLeft, granted, requests.Length);
    }

    [RedisTheory]
    [InlineData(StoreKind.Redis)]
    [InlineData(StoreKind.Redlock)]
    public async Task Journal_AfterTheLastRelease_IsDeleted(StoreKind store)
    {
        await using var key = await StartAsync(store);
        var grain = key.Activate();
        var lease = await TakeAsync(grain, _outer);
        await TakeAsync(grain, _inner);
        Assert.Contains(await CountJournalsAsync(key, lease), static count => count == '1');

        await grain.ReleaseAsync(lease, _inner.Id);
        await grain.ReleaseAsync(lease, _outer.Id);

        await Poll.UntilAsync(
            async () => (await CountJournalsAsync(key, lease)).All(static count => count == '0'),
            "the deletion",
            TimeSpan.FromMinutes(1));
    }

    [RedisFact]
    public async Task Scope_WhoseJournalIsForbidden_IsFreedByItsGrain()
    {
        await using var key = await StartWithoutJournalsAsync();
        var grain = key.Activate();
        var lease = await TakeAsync(grain, _outer);
        await TakeAsync(grain, _inner);

        await grain.ReleaseAsync(lease, _inner.Id);
        await grain.ReleaseAsync(lease, _outer.Id);

        Assert.Equal(LockOutcome.Granted, await TryAsync(key.Activate()));
    }

    [RedisFact]
    public async Task Scope_WhoseJournalIsForbidden_IsNotFreedUnderAHoldThatAStandbyHasMissed()
    {
        await using var key = await StartWithoutJournalsAsync();
        var (grain, standby) = (key.Activate(), key.Activate());
        var lease = await TakeAsync(grain, _outer);
        await RenewAsync(standby, lease);
        await TakeAsync(grain, _inner);

        await standby.ReleaseAsync(lease, _outer.Id);

        Assert.Equal(LockOutcome.Busy, await TryAsync(key.Activate()));
    }

    private static LockRequest Exclusive() => new() { Id = RequestId.New(), Ttl = Ttl };

    private static async Task<LockOutcome> TryAsync(LockActor actor) => (await actor.AcquireAsync(Exclusive())).Outcome;

    private static async Task<ActorsOnOneStore> StartWithoutJournalsAsync()
    {
        var key = await StartAsync(StoreKind.Redis);
        await key.Masters[0].AskAsync("ACL SETUSER default resetkeys ~lock:* ~*:fence ~*:line ~{lock:}*");
        return key;
    }

    /// <summary>One digit for each master.</summary>
    private static Task<char[]> CountJournalsAsync(ActorsOnOneStore key, LeaseId lease) => Task.WhenAll(
        key.Masters.Select(async master => (await master.AskAsync($"EXISTS {RedisJournalTests.KeyOf(lease)}"))[^1]));
}
