using LockActors.Actors;
using LockActors.Actors.Monitoring;
using Microsoft.Extensions.Logging;
using Xunit;

namespace LockActors.TestKit;

/// <summary>A deployment changes the limit of a semaphore, or the range of TTLs, while locks are held in a store.
/// </summary>
public abstract class SettingChangeSuite : IAsyncLifetime
{
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(10);
    private static readonly LockLimits Lowered = new() { MaxTtl = TimeSpan.FromMinutes(1) };
    private static readonly LockKey Key = "changing";

    private readonly SimClock _clock = new();
    private readonly LogLines _warnings = new(LogLevel.Warning);
    private readonly List<LocalLockService> _services = [];

    public static TheoryData<LockMode> Modes =>
        [LockMode.Exclusive, LockMode.Shared, LockMode.Upgradeable, LockMode.Semaphore];

    public virtual Task InitializeAsync() => Task.CompletedTask;

    public virtual Task DisposeAsync()
    {
        _services.ForEach(static service => service.Dispose());
        return Task.CompletedTask;
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Limit_ThatIsRaisedInAnotherProcess_ServesEachCallerByItsOwn(bool isNewFirst)
    {
        var (old, next) = (StartSharing(), StartSharing());
        var first = isNewFirst ? await TakeAsync(next, Mixed(5)) : null;
        var held = await TakeAsync(old, Permit(3));
        first ??= await TakeAsync(next, Mixed(5));
        await TakeAsync(old, Permit(3));
        await TakeAsync(next, Mixed(5));
        var last = await TakeAsync(next, Mixed(5));
        Assert.Equal(LockOutcome.Busy, await TryAsync(next, Mixed(5)));
        Assert.Equal(LockOutcome.Rejected, await TryAsync(StartSharing(), Permit(5)));

        await next.ReleaseAsync(Key, last.LeaseId).Soon();
        await old.ReleaseAsync(Key, held.LeaseId).Soon();
        Assert.Equal(LockOutcome.Busy, await TryAsync(old, Permit(3)));
        await next.ReleaseAsync(Key, first.LeaseId).Soon();
        await TakeAsync(old, Permit(3));
    }

    [SkippableFact]
    public async Task Limit_AfterItsLastHolderHasLeft_MayBeReplacedWithoutTheOption()
    {
        var (old, next, later) = (StartSharing(), StartSharing(), StartSharing());
        var held = await TakeAsync(old, Permit(3));
        await TakeAsync(next, Mixed(5));
        await old.ReleaseAsync(Key, held.LeaseId).Soon();

        await TakeAsync(later, Permit(5) with { Permits = 4 });

        Assert.Equal(LockOutcome.Rejected, await TryAsync(old, Permit(3)));
    }

    /// <summary>The service has reserved the released permit, but the other service's permits count too.</summary>
    [SkippableFact]
    public async Task Limit_ThatIsLowered_PassesNoPermitOnBeyondIt()
    {
        var (here, other) = (StartSharing(), StartSharing());
        var held = await TakeAsync(here, Permit(5));
        await TakeAsync(here, Mixed(2));
        var elsewhere = await TakeAsync(other, Permit(5));
        var waiting = Mixed(2) with { Wait = Ttl, Hold = TimeSpan.Zero };
        Assert.Equal(LockOutcome.Queued, await TryAsync(here, waiting));

        await here.ReleaseAsync(Key, held.LeaseId).Soon();
        Assert.Equal(1, (await here.GetAsync(Key).Soon()).WaiterCount);

        await other.ReleaseAsync(Key, elsewhere.LeaseId).Soon();
        await Poll.UntilAsync(
            async () =>
            {
                _clock.Advance(0.1);
                return await TryAsync(here, waiting) == LockOutcome.Granted;
            },
            "the grant",
            Ttl / 10);
    }

    [SkippableFact]
    public async Task Limits_AfterACrash_StillBindOnlyCallersWithoutTheOption()
    {
        var crashed = Activate();
        var held = (await crashed.AcquireAsync(Permit(3)).Soon()).Grant!;
        Assert.True((await crashed.AcquireAsync(Mixed(5)).Soon()).IsGranted);

        var next = Activate();
        await next.RenewAsync(held.LeaseId, Ttl).Soon();
        Assert.Equal(LockOutcome.Rejected, (await next.AcquireAsync(Permit(5)).Soon()).Outcome);
        await next.ReleaseAsync(held.LeaseId).Soon();

        Assert.True((await next.AcquireAsync(Permit(5) with { Permits = 4 }).Soon()).IsGranted);
        Assert.Equal(LockOutcome.Busy, (await next.AcquireAsync(Mixed(5)).Soon()).Outcome);
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Renewal_OutsideTheNewRangeOfTtls_GetsTheNearestOne(bool isResume)
    {
        var grant = await TakeAsync(Start(), Request(LockMode.Exclusive) with { Ttl = Lowered.MaxTtl / 2 });
        var next = Start(Lowered with { MinTtl = Lowered.MaxTtl * 0.9 });

        foreach (var ttl in new[] { Lowered.MaxTtl / 2, Ttl })
        {
            var reply = await (isResume
                ? next.ResumeAsync(Key, new(grant.LeaseId, ttl))
                : next.RenewAsync(Key, grant.LeaseId, ttl)).Soon();

            Assert.Equal(RenewOutcome.Renewed, reply.Outcome);
            Assert.InRange(reply.ValidFor, Lowered.MaxTtl * 0.9, Lowered.MaxTtl);
        }

        Assert.InRange((await OpenStore().LoadAsync(Key)).Lease!.Left, Lowered.MaxTtl / 2, Lowered.MaxTtl * 1.1);
    }

    [SkippableFact]
    public async Task Resume_OfAnEndedLockAboveALoweredMaxTtl_IsLost()
    {
        var old = Start();
        var grant = await TakeAsync(old, Request(LockMode.Exclusive));
        await old.ReleaseAsync(Key, grant.LeaseId).Soon();

        var reply = await Start(Lowered).ResumeAsync(Key, new(grant.LeaseId, Ttl)).Soon();

        Assert.Equal(RenewOutcome.Lost, reply.Outcome);
    }

    /// <summary>A holder relies on its earlier validity, also after a renewal that gave it less.</summary>
    [SkippableTheory]
    [MemberData(nameof(Modes))]
    public async Task Holders_AboveALoweredMaxTtl_KeepAllTheTimeThatTheyWerePromised(LockMode mode)
    {
        var crashed = Activate();
        var renewing = (await crashed.AcquireAsync(Request(mode)).Soon()).Grant!;
        var beside = Request(mode == LockMode.Upgradeable ? LockMode.Shared : mode);
        var silent = (await crashed.AcquireAsync(beside).Soon()).Grant ?? renewing;

        var next = Activate(Lowered);
        var reply = await next.RenewAsync(renewing.LeaseId, Ttl).Soon();
        Assert.Equal((RenewOutcome.Renewed, Lowered.MaxTtl), (reply.Outcome, reply.ValidFor));
        Assert.InRange((await OpenStore().LoadAsync(Key)).Lease!.Left, Ttl / 2, Ttl * 1.1);

        _clock.Advance(Ttl / 3);
        var writer = Request(LockMode.Exclusive) with { Ttl = Lowered.MaxTtl };
        Assert.Equal(LockOutcome.Busy, (await next.AcquireAsync(writer).Soon()).Outcome);
        reply = await next.RenewAsync(silent.LeaseId, Ttl).Soon();
        Assert.Equal(
            (RenewOutcome.Renewed, _clock.Monotonic(), Lowered.MaxTtl),
            (reply.Outcome, reply.CountedFrom, reply.ValidFor));
        Assert.Empty(_warnings.All);
    }

    /// <summary>Opens the store once more, as another process would.</summary>
    protected abstract ILeaseStore OpenStore();

    private static LockRequest Request(LockMode mode) =>
        new() { Id = RequestId.New(), Ttl = Ttl, Mode = mode, Limit = mode == LockMode.Semaphore ? 3 : 0 };

    private static LockRequest Permit(int limit) => Request(LockMode.Semaphore) with { Limit = limit };

    private static LockRequest Mixed(int limit) => Permit(limit) with { AllowMixedLimits = true };

    private static async Task<LockGrant> TakeAsync(LocalLockService service, LockRequest request)
    {
        var reply = await service.AcquireAsync(Key, request).Soon();
        Assert.Equal(LockOutcome.Granted, reply.Outcome);
        return reply.Grant!;
    }

    /// <summary>A refusal for another limit is tried again after a pause, which is skipped here.</summary>
    private async Task<LockOutcome> TryAsync(LocalLockService service, LockRequest request)
    {
        var reply = service.AcquireAsync(Key, request).AsTask();
        await Poll.UntilAsync(
            () =>
            {
                _clock.Advance(0.005);
                return reply.IsCompleted;
            },
            "an answer",
            Ttl / 10);
        return (await reply).Outcome;
    }

    private LocalLockService StartSharing()
    {
        Skip.IfNot(OpenStore().SharesReaders, "Independent instances share only exclusive locks in this store.");
        return Start();
    }

    private LocalLockService Start(LockLimits? limits = null)
    {
        _services.Add(new(new() { Store = OpenStore(), Limits = limits ?? new(), Audit = _warnings }, _clock));
        return _services[^1];
    }

    /// <summary>The key's actor on a new silo of one cluster.</summary>
    private LockActor Activate(LockLimits? limits = null) =>
        new ActorTable(limits ?? new(), OpenStore(), Ttl, _clock, new ProcessMonitor(_clock, audit: _warnings))
        {
            Service = 1,
            RecordsHolders = true,
        }.Get(Key);
}
