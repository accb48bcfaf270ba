using LockActors.Actors;
using LockActors.Server.Security;
using LockActors.TestKit;
using LockActors.Wire;

namespace LockActors.Server.Tests.Security;

/// <summary>The quotas of an API key with one lock and one waiter, without a server.</summary>
public sealed class TenantUsageTests : IDisposable
{
    private static readonly ApiKeyEntry Tenant =
        new() { Name = "few", Role = ApiRole.Lock, Prefixes = ["f/"], MaxLocks = 1, MaxWaiters = 1 };

    private readonly SimClock _clock = new();
    private readonly LocalLockService _service;
    private readonly TenantUsage _usage;

    public TenantUsageTests()
    {
        _service = new LocalLockService(new LocalLockOptions(), _clock);
        _usage = new TenantUsage(Tenant, _service, _clock);
    }

    public void Dispose() => _service.Dispose();

    [Fact]
    public async Task Waiter_ThatAnotherServerAdmitted_CountsButDoesNotStopARequestWithoutAWait()
    {
        await HoldAsync();
        await _service.AcquireAsync("f/1", Some.LockRequest(2, wait: 60, hold: 0));

        Assert.Equal("few has 1 waiters; its limit is 1.", await TakeAsync(3, wait: 60));
        Assert.Null(await TakeAsync(4, wait: 0));
    }

    [Fact]
    public async Task Waiter_ThatTimedOut_FreesItsPlaceAtOnce()
    {
        await HoldAsync();
        Assert.Null(await TakeAsync(2, wait: 60));
        Assert.NotNull(await TakeAsync(3, wait: 60));

        _usage.Conclude("f/1", Some.Request(2), LockOutcome.TimedOut);

        Assert.Null(await TakeAsync(3, wait: 60));
    }

    [Fact]
    public async Task Request_ForALockThatSeemedFree_CountsAsAWaiterOnceItIsQueued()
    {
        Assert.Null(await TakeAsync(1, wait: 60));

        _usage.Conclude("f/1", Some.Request(1), LockOutcome.Queued);

        Assert.NotNull(await TakeAsync(2, wait: 60));
    }

    [Fact]
    public async Task Lock_ThatWasNotGranted_FreesItsPlaceAtOnce()
    {
        Assert.Null(await TakeAsync(1));

        _usage.Conclude("f/1", Some.Request(1), LockOutcome.Unavailable);

        Assert.Null(await TakeAsync(2, key: "f/2"));
    }

    [Fact]
    public async Task Lock_ThatIsAdmittedButNotListedYet_StillCounts()
    {
        Assert.Null(await TakeAsync(1));

        _usage.OnEnded();

        Assert.Equal("few uses 1 locks; its limit is 1.", await TakeAsync(2, key: "f/2"));
    }

    [Theory]
    [InlineData(120, true)]
    [InlineData(121, false)]
    public async Task Waiter_ThatReturns_StaysAdmittedForTwoMinutesAfterItsLastPoll(int pause, bool isAdmitted)
    {
        await HoldAsync();
        await TakeAsync(2, wait: 600);
        _clock.Advance(100);
        await TakeAsync(2, wait: 600);
        _clock.Advance(pause);
        await _service.AcquireAsync("f/1", Some.LockRequest(3, wait: 60, hold: 0));

        Assert.Equal(isAdmitted, await TakeAsync(2, wait: 600) is null);
    }

    private async Task HoldAsync() =>
        Assert.True((await _service.AcquireAsync("f/1", Some.LockRequest(1, ttl: 300))).IsGranted);

    private ValueTask<string?> TakeAsync(int number, double wait = 0, string key = "f/1") =>
        _usage.TakeAsync(Tenant, key, Some.LockRequest(number, wait), default);
}
