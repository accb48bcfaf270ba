using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>A re-entry asks the store whether its lease was revoked. If the store fails, no hold is left.</summary>
public sealed class FailedReentryTests : IDisposable
{
    private readonly SimClock _clock = new();
    private readonly GatedLeaseStore _store;
    private readonly LocalLockService _service;

    public FailedReentryTests()
    {
        _store = new GatedLeaseStore(_clock) { IsDurable = true };
        _service = new LocalLockService(new LocalLockOptions { Store = _store }, _clock);
    }

    public void Dispose() => _service.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Reentry_WhoseStoreFails_LeavesNoHold(bool isInProcess)
    {
        var outer = await _service.AcquireAsync(Some.Key, InScope(1, isInProcess)).Soon();
        await _service.AcquireAsync(Some.Key, InScope(2, isInProcess)).Soon();
        await _service.ReleaseAsync(Some.Key, outer.Grant!.LeaseId, Some.Request(2)).Soon();
        _clock.Advance(1);

        var inner = await AcquireWhileTheStoreFailsAsync(InScope(3, isInProcess));
        var release = await _service.ReleaseAsync(Some.Key, outer.Grant.LeaseId, Some.Request(1)).Soon();

        Assert.Equal(LockOutcome.Unavailable, inner.Outcome);
        Assert.Equal((ReleaseOutcome.Released, 0), (release.Outcome, release.HoldsLeft));
    }

    [Fact]
    public async Task FirstHold_WhoseStoreFails_CanBeRepeated()
    {
        var failed = await AcquireWhileTheStoreFailsAsync(InScope(1, isInProcess: false));
        _clock.Advance(1);
        var repeated = await _service.AcquireAsync(Some.Key, InScope(1, isInProcess: false)).Soon();

        Assert.Equal((LockOutcome.Unavailable, LockOutcome.Granted), (failed.Outcome, repeated.Outcome));
    }

    private static LockRequest InScope(int number, bool isInProcess) =>
        Some.LockRequest(number) with { ReentrancyScope = Some.Scope("a"), IsInProcess = isInProcess };

    private async Task<AcquireReply> AcquireWhileTheStoreFailsAsync(LockRequest request)
    {
        _store.IsGated = true;
        var acquire = _service.AcquireAsync(Some.Key, request).AsTask();
        var write = await _store.NextAsync();
        _store.IsGated = false;
        await write.FailAsync();
        return await acquire.Soon();
    }
}
