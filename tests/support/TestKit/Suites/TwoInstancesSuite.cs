using LockActors.Actors;
using LockActors.Engine;
using Microsoft.Extensions.Logging;
using Xunit;

namespace LockActors.TestKit;

/// <summary>Two lock services on one store, as two one-silo servers behind a load balancer are: any call of a client
/// may reach either. Their clock only moves when a test moves it.</summary>
public abstract class TwoInstancesSuite : IAsyncLifetime
{
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan ShortTtl = TimeSpan.FromMinutes(1);
    private static readonly LockKey Key = "shared/by/two";

    private readonly SimClock _clock = new();
    private readonly LogLines _warnings = new(LogLevel.Warning);
    private readonly List<LocalLockService> _services = [];

    public virtual Task InitializeAsync() => Task.CompletedTask;

    public virtual Task DisposeAsync()
    {
        _services.ForEach(static service => service.Dispose());
        return Task.CompletedTask;
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Release_AtTheOtherInstanceInTurn_FreesTheLockEachTime(bool reusesScope)
    {
        var (a, b) = (Start(), Start());
        var scope = reusesScope ? ReentrancyScope.New() : default;
        var last = default(FencingToken);
        foreach (var (granting, releasing) in new[] { (a, b), (b, a), (a, b), (a, b), (b, a), (b, b), (a, a) })
        {
            var grant = await TakeAsync(granting, Request() with { ReentrancyScope = scope });

            Assert.True(grant.Token > last);
            await ReleaseAsync(releasing, grant);
            last = grant.Token;
        }

        Assert.Equal(LockState.Free, (await b.GetAsync(Key)).State);
        Assert.Empty(_warnings.All);
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Try_AfterARenewalHereAndAReleaseThere_IsGranted(bool releasesAtTheRenewer)
    {
        var (granting, renewing) = (Start(), Start());
        var (releasing, trying) = releasesAtTheRenewer ? (renewing, granting) : (granting, renewing);
        var grant = await TakeAsync(granting);
        Assert.Equal(RenewOutcome.Renewed, (await renewing.RenewAsync(Key, grant.LeaseId, Ttl)).Outcome);
        Assert.Equal(LockOutcome.Busy, (await trying.AcquireAsync(Key, Request())).Outcome);

        await ReleaseAsync(releasing, grant);

        Assert.True((await TakeAsync(trying)).Token > grant.Token);
    }

    [SkippableFact]
    public async Task Permit_WithAnotherLimitThanAtTheOtherInstance_IsRejected()
    {
        var a = StartSharing();
        var b = StartSharing();
        await TakeAsync(a, Request(LockMode.Semaphore));

        // The service asks the store again after a short pause.
        var acquire = b.AcquireAsync(Key, Request(LockMode.Semaphore) with { Limit = 4, Wait = Ttl }).AsTask();
        await Poll.UntilAsync(
            () =>
            {
                _clock.AdvanceToNextTimer(within: TimeSpan.FromMilliseconds(200));
                return acquire.IsCompleted;
            },
            "the answer",
            TimeSpan.FromSeconds(30));

        var reply = await acquire;
        Assert.Equal((LockOutcome.Rejected, "limit"), (reply.Outcome, reply.Violation?.Field));
    }

    [SkippableFact]
    public async Task Waiter_BehindALeaseThatIsReleasedAtTheOtherInstance_DoesNotWaitForItsTtl()
    {
        var (a, b) = (Start(), Start());
        var grant = await TakeAsync(a);
        var waiting = a.AcquireAsync(Key, Request() with { Wait = Ttl }).AsTask();

        await ReleaseAsync(b, grant);
        _clock.Advance(0.5);

        Assert.Equal(LockOutcome.Granted, (await waiting.Soon()).Outcome);
    }

    [SkippableFact]
    public async Task Waiter_WithAShortWaitForALeaseThatWasReleasedAtTheOtherInstance_IsGranted()
    {
        var (a, b) = (Start(), Start());
        await ReleaseAsync(b, await TakeAsync(a));

        await TakeAsync(a, Request() with { Wait = TimeSpan.FromMilliseconds(100) });
    }

    [SkippableFact]
    public async Task Try_RightAfterARefusalAndARelease_IsGranted()
    {
        var (a, b) = (Start(), Start());
        await ReleaseAsync(b, await TakeAsync(b));
        var grant = await TakeAsync(a);
        Assert.Equal(LockOutcome.Busy, (await b.AcquireAsync(Key, Request())).Outcome);

        await ReleaseAsync(a, grant);

        Assert.True((await TakeAsync(b)).Token > grant.Token);
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Revoke_WithTheTokenOfALocalHandOff_EndsTheLease(bool atTheOtherInstance)
    {
        var (a, b) = (Start(), Start());
        var revoking = atTheOtherInstance ? b : a;
        var grant = await TakeAsync(a, Request() with { TokenBlock = 4 });

        Assert.Equal(RevokeOutcome.NotHeld, await revoking.RevokeAsync(Key, new FencingToken(grant.Token.Value + 4)));
        Assert.Equal(RevokeOutcome.Revoked, await revoking.RevokeAsync(Key, new FencingToken(grant.Token.Value + 3)));

        Assert.Equal(LockState.Free, (await b.GetAsync(Key)).State);
    }

    [SkippableTheory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Renewal_OfAShortHolderAfterARevokeAtTheOtherInstance_ReportsTheLoss(LockMode mode)
    {
        var a = StartSharing();
        var b = StartSharing();
        await TakeAsync(a, Request(mode));
        var brief = await TakeAsync(a, Request(mode) with { Ttl = ShortTtl });

        Assert.Equal(RevokeOutcome.Revoked, await b.RevokeAsync(Key).Soon());

        Assert.Equal(RenewOutcome.Lost, (await a.RenewAsync(Key, brief.LeaseId, ShortTtl).Soon()).Outcome);
    }

    /// <summary>If its process dies, the lock is blocked for as long as the store keeps the lease.</summary>
    [SkippableTheory]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Semaphore, false)]
    [InlineData(LockMode.Semaphore, true)]
    public async Task Lease_AfterItsLongestHolderHasLeft_LastsOnlyForTheRest(LockMode mode, bool isShared)
    {
        var (a, b, observer) = (StartSharing(), StartSharing(), StartSharing());
        var lasting = await TakeAsync(a, Request(mode));
        var brief = await TakeAsync(a, Request(mode) with { Ttl = ShortTtl });
        var other = isShared ? await TakeAsync(b, Request(mode) with { Ttl = ShortTtl }) : null;
        await a.RenewAsync(Key, brief.LeaseId, ShortTtl).Soon();
        Assert.True(await StoredForAsync() > 2 * ShortTtl);

        await ReleaseAsync(a, lasting);

        await Poll.UntilAsync(async () => await StoredForAsync() < 1.1 * ShortTtl, "a shorter lease", ShortTtl);
        Assert.Equal(RenewOutcome.Renewed, (await a.RenewAsync(Key, brief.LeaseId, ShortTtl).Soon()).Outcome);
        await (other is null ? Task.CompletedTask : ReleaseAsync(b, other));
        Assert.Equal(LockOutcome.Busy, (await b.AcquireAsync(Key, Request()).Soon()).Outcome);
        await ReleaseAsync(a, brief);
        await TakeAsync(b);

        async Task<TimeSpan> StoredForAsync() =>
            (await observer.GetAsync(Key).Soon()).Holders.Max(static holder => holder.ExpiresIn);
    }

    [SkippableTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task FailedWrite_ThatArrivesAfterItsRetry_AddsNoHolder(LockMode mode)
    {
        var other = StartSharing();
        var store = new LateWriteStore(OpenStore(), static write => write.Verb == StoreVerb.Place);
        var service = Start(store);
        var grant = await TakeAfterBackoffAsync(service, mode);

        await store.DeliverAsync();

        Assert.Single((await other.GetAsync(Key).Soon()).Holders);
        await ReleaseAsync(service, grant);
        await TakeAsync(other);
    }

    [SkippableFact]
    public async Task FailedGrant_ThatArrivesAfterAFurtherPermit_TakesNoPermitBack()
    {
        var other = StartSharing();
        var store = new LateWriteStore(OpenStore(), static write => write.Verb == StoreVerb.Place);
        var service = Start(store);
        await TakeAfterBackoffAsync(service, LockMode.Semaphore);
        await TakeAfterBackoffAsync(service, LockMode.Semaphore);

        await store.DeliverAsync();

        await AssertHasOneFreePermitAsync(other);
    }

    [SkippableFact]
    public async Task FailedRenewal_ThatArrivesAfterAFurtherPermit_TakesNoPermitBack()
    {
        var other = StartSharing();
        var store = new LateWriteStore(OpenStore(), static write => write.Verb == StoreVerb.Extend);
        var service = Start(store);
        var first = await TakeAsync(service, Request(LockMode.Semaphore) with { Ttl = ShortTtl });
        Assert.Equal(RenewOutcome.Unavailable, (await service.RenewAsync(Key, first.LeaseId, Ttl).Soon()).Outcome);
        await TakeAfterBackoffAsync(service, LockMode.Semaphore);

        await store.DeliverAsync();

        await AssertHasOneFreePermitAsync(other);
    }

    /// <summary>Opens the store once more, as another process would.</summary>
    protected abstract ILeaseStore OpenStore();

    private static LockRequest Request(LockMode mode = LockMode.Exclusive) =>
        new() { Id = RequestId.New(), Ttl = Ttl, Mode = mode, Limit = mode == LockMode.Semaphore ? 3 : 0 };

    private static async Task<LockGrant> TakeAsync(LocalLockService service, LockRequest? request = null)
    {
        var reply = await service.AcquireAsync(Key, request ?? Request()).Soon();
        Assert.Equal(LockOutcome.Granted, reply.Outcome);
        return reply.Grant!;
    }

    private static async Task ReleaseAsync(LocalLockService service, LockGrant grant) =>
        Assert.Equal(new(ReleaseOutcome.Released), await service.ReleaseAsync(Key, grant.LeaseId).Soon());

    private static async Task AssertHasOneFreePermitAsync(LocalLockService service)
    {
        await TakeAsync(service, Request(LockMode.Semaphore));
        Assert.Equal(LockOutcome.Busy, (await service.AcquireAsync(Key, Request(LockMode.Semaphore)).Soon()).Outcome);
    }

    private async Task<LockGrant> TakeAfterBackoffAsync(LocalLockService service, LockMode mode)
    {
        var taking = TakeAsync(service, Request(mode) with { Wait = Ttl });
        await Poll.UntilAsync(
            () =>
            {
                _clock.Advance(TimeSpan.FromMilliseconds(10));
                return taking.IsCompleted;
            },
            "a grant",
            ShortTtl);
        return await taking;
    }

    private LocalLockService StartSharing()
    {
        var store = OpenStore();
        Skip.IfNot(store.SharesReaders, "Independent instances share only exclusive locks in this store.");
        return Start(store);
    }

    private LocalLockService Start(ILeaseStore? store = null)
    {
        _services.Add(new(new() { Store = store ?? OpenStore(), Audit = _warnings }, _clock));
        return _services[^1];
    }
}
