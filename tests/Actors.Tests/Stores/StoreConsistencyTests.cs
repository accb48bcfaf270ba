using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>An answer is true of the lease store as well: a released lock is free there, and a free lock is granted,
/// whatever store call is in flight.</summary>
public sealed class StoreConsistencyTests : IDisposable
{
    private readonly SimClock _clock = new();
    private readonly GatedLeaseStore _store;
    private readonly LocalLockService _service;

    public StoreConsistencyTests()
    {
        _store = new(_clock) { IsDurable = true };
        _service = new(new() { Store = _store }, _clock);
    }

    public void Dispose() => _service.Dispose();

    [Theory]
    [InlineData("release")]
    [InlineData("revoke")]
    [InlineData("cancel")]
    public async Task End_OfTheLastHold_IsAnsweredAfterTheRemoval(string how)
    {
        var request = Request();
        var grant = await TakeAsync(request);
        _store.IsGated = true;

        Task ending = how switch
        {
            "release" => _service.ReleaseAsync(Some.Key, grant.LeaseId).AsTask(),
            "revoke" => _service.RevokeAsync(Some.Key).AsTask(),
            _ => _service.CancelAsync(Some.Key, request.Id).AsTask(),
        };

        var removal = await _store.NextAsync();
        Assert.Equal(StoreVerb.Remove, removal.Effect.Verb);
        Assert.False(ending.IsCompleted);
        await removal.GoAsync();
        await ending.Soon();
    }

    [Fact]
    public async Task Release_WithAWaiter_IsAnsweredAfterTheHandOff()
    {
        var grant = await TakeAsync(Request());
        var waiting = AskAsync(Request() with { Wait = TimeSpan.FromMinutes(1) });
        _store.IsGated = true;

        var releasing = _service.ReleaseAsync(Some.Key, grant.LeaseId).AsTask();

        var handOff = await _store.NextAsync();
        Assert.False(releasing.IsCompleted);
        await handOff.GoAsync();
        Assert.Equal(ReleaseOutcome.Released, (await releasing.Soon()).Outcome);
        Assert.True((await waiting).IsGranted);
    }

    [Fact]
    public async Task Release_WhenTheStoreFails_IsAnsweredAndTheRemovalIsRetried()
    {
        var grant = await TakeAsync(Request());
        _store.IsGated = true;
        var releasing = _service.ReleaseAsync(Some.Key, grant.LeaseId).AsTask();

        await (await _store.NextAsync()).FailAsync();

        Assert.Equal(new(ReleaseOutcome.Released) { AwaitsStore = true }, await releasing.Soon());
        _clock.Advance(0.05);
        await (await _store.NextAsync()).GoAsync();
        Assert.True(_store.Contents.LeaseAt(_clock.Monotonic()).IsNone);
    }

    [Fact]
    public async Task Try_ThatArrivesDuringARefusal_AsksTheStoreItself()
    {
        await _service.GetAsync(Some.Key);
        _store.IsGated = true;
        var first = AskAsync(Request());
        var second = AskAsync(Request());

        await (await _store.NextAsync()).AnswerAsync(
            StoreReply.Refused(StoreRefusalKind.HeldByOther, TimeSpan.FromSeconds(20)));

        Assert.Equal(LockOutcome.Busy, (await first).Outcome);
        await (await _store.NextAsync()).GoAsync();
        Assert.True((await second).IsGranted);
    }

    [Fact]
    public async Task Tries_ThatArrivedBeforeAStoreCall_ShareItsRefusal()
    {
        await _service.GetAsync(Some.Key);
        _store.Contents.TakeFromOutside(TimeSpan.FromSeconds(20), _clock.Monotonic());
        _store.IsGated = true;
        var tries = Enumerable.Range(0, 50).Select(_ => AskAsync(Request())).ToList();

        await (await _store.NextAsync()).GoAsync();
        await (await _store.NextAsync()).GoAsync();

        Assert.All(await Task.WhenAll(tries), static reply => Assert.Equal(LockOutcome.Busy, reply.Outcome));
        Assert.False(_store.HasNext);
    }

    [Fact]
    public async Task Try_OfAHeldLockWhileTheStoreIsDown_IsBusyEachTime()
    {
        await TakeAsync(Request());
        _store.Throws = new IOException("The store is down.");

        Assert.Equal(LockOutcome.Busy, (await AskAsync(Request())).Outcome);
        Assert.Equal(LockOutcome.Busy, (await AskAsync(Request())).Outcome);
    }

    [Fact]
    public async Task Try_AfterTheStoreLostALease_IsBusyWhileItsHolderReliesOnIt()
    {
        await TakeAsync(Request());

        _store.Contents.LoseData();

        Assert.Equal(LockOutcome.Busy, (await AskAsync(Request())).Outcome);
    }

    [Fact]
    public async Task Release_RepeatedAfterOtherHolders_GetsItsFirstAnswer()
    {
        var first = await TakeAsync(Request());
        var answer = await _service.ReleaseAsync(Some.Key, first.LeaseId);
        await _service.ReleaseAsync(Some.Key, (await TakeAsync(Request())).LeaseId);
        await TakeAsync(Request());

        Assert.Equal(new(ReleaseOutcome.Released), answer);
        Assert.Equal(answer, await _service.ReleaseAsync(Some.Key, first.LeaseId));
    }

    [Fact]
    public async Task Release_OfAnInnerHoldRepeated_GetsItsFirstAnswer()
    {
        var outer = Request() with { ReentrancyScope = ReentrancyScope.New() };
        var inner = outer with { Id = RequestId.New() };
        var lease = (await TakeAsync(outer)).LeaseId;
        await TakeAsync(inner);
        var answer = await _service.ReleaseAsync(Some.Key, lease, inner.Id);
        await _service.ReleaseAsync(Some.Key, lease, outer.Id);

        Assert.Equal(new(ReleaseOutcome.Released, HoldsLeft: 1), answer);
        Assert.Equal(answer, await _service.ReleaseAsync(Some.Key, lease, inner.Id));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Try_AfterTheStoreFailedToVerifyAnotherInstancesLease_AsksAgain(bool getsFirst)
    {
        using var other = new LocalLockService(new() { Store = _store }, _clock);
        var grant = (await other.AcquireAsync(Some.Key, Request())).Grant!;
        Assert.Equal(LockOutcome.Busy, (await AskAsync(Request())).Outcome);
        _store.IsGated = true;
        var failing = AskAsync(Request());
        await (await _store.NextAsync()).FailAsync();
        Assert.Equal(LockOutcome.Unavailable, (await failing).Outcome);
        _store.IsGated = false;
        await other.ReleaseAsync(Some.Key, grant.LeaseId);

        _clock.Advance(1);

        if (getsFirst)
        {
            Assert.Equal(LockState.Free, (await _service.GetAsync(Some.Key)).State);
        }

        Assert.Equal(LockOutcome.Granted, (await AskAsync(Request())).Outcome);
    }

    private static LockRequest Request() => new() { Id = RequestId.New() };

    private Task<AcquireReply> AskAsync(LockRequest request) =>
        _service.AcquireAsync(Some.Key, request).AsTask().Soon();

    private async Task<LockGrant> TakeAsync(LockRequest request) => (await AskAsync(request)).Grant!;
}
