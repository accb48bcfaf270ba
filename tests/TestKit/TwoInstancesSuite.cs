using LockActors.Actors;
using Microsoft.Extensions.Logging;
using Xunit;

namespace LockActors.TestKit;

/// <summary>Two lock services on one store, as two one-silo servers behind a load balancer are: any call of a client
/// may reach either. Their clock only moves when a test moves it.</summary>
public abstract class TwoInstancesSuite : IAsyncLifetime
{
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(5);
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

    /// <summary>Opens the store once more, as another process would.</summary>
    protected abstract ILeaseStore OpenStore();

    private static LockRequest Request() => new() { Id = RequestId.New(), Ttl = Ttl };

    private static async Task<LockGrant> TakeAsync(LocalLockService service, LockRequest? request = null)
    {
        var reply = await service.AcquireAsync(Key, request ?? Request()).Soon();
        Assert.Equal(LockOutcome.Granted, reply.Outcome);
        return reply.Grant!;
    }

    private static async Task ReleaseAsync(LocalLockService service, LockGrant grant) =>
        Assert.Equal(new(ReleaseOutcome.Released), await service.ReleaseAsync(Key, grant.LeaseId).Soon());

    private LocalLockService Start()
    {
        _services.Add(new(new() { Store = OpenStore(), Audit = _warnings }, _clock));
        return _services[^1];
    }
}
