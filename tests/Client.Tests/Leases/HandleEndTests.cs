using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>Calls on a handle while its lock or its client ends.</summary>
public sealed class HandleEndTests : HandleTestBase
{
    [Fact]
    public async Task Loss_ThatTheServiceReports_FiresTheTokenWithoutARenewal()
    {
        for (var round = 0; round < 2; round++)
        {
            var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await using var handle = await Client.AcquireAsync($"key/{round}");
            using var registration = handle.LostToken.Register(lost.SetResult);

            Service.Acquires[^1].LossListener!.OnLost(Some.Lease(1));

            await lost.Task.Soon();
            Assert.False(handle.IsHeld);
        }

        Assert.Empty(Service.Renewals);
    }

    /// <summary>The timer finds a lease that has already ended, so it signals nothing.</summary>
    [Fact]
    public async Task LostToken_WhenACallNoticesTheExpiryBeforeTheTimer_IsCancelled()
    {
        var handle = Take();
        var token = handle.LostToken;
        Clock.Pause(Validity);

        await Assert.ThrowsAsync<LockLostException>(() => handle.RenewAsync().AsTask());

        Assert.True(token.IsCancellationRequested);
    }

    /// <summary>The service pauses the lock until the holder of a lost lease has released it.</summary>
    [Fact]
    public async Task Release_OfALeaseThatTheStoreLost_IsStillSent()
    {
        var handle = Take();
        Service.OnRenew = static _ => new(new RenewReply(RenewOutcome.Lost, Reason: EndReason.Lost));
        Clock.Advance(10);

        Assert.False(await handle.ReleaseAsync());

        Assert.Single(Service.Releases);
    }

    [Fact]
    public async Task Release_WhileAnotherIsInFlight_WaitsForItAndIsFalse()
    {
        var reply = new TaskCompletionSource<ReleaseReply>();
        Service.OnRelease = () => new(reply.Task);
        var handle = Take();
        var (first, second) = (handle.ReleaseAsync().AsTask(), handle.ReleaseAsync().AsTask());
        Assert.False(second.IsCompleted);

        reply.SetResult(new(ReleaseOutcome.Released));

        Assert.Equal((true, false), (await first.Soon(), await second.Soon()));
    }

    [Fact]
    public async Task Release_LeavesNothingForTheTimerToKeepAlive()
    {
        var handle = (LockHandle)Take();
        var owner = (IDeadlineOwner)handle.Lease;
        var place = owner.DeadlinePlace;

        await handle.ReleaseAsync();

        Assert.NotEqual(place, owner.DeadlinePlace);
    }

    [Fact]
    public async Task Save_OfAHandleThatWasHandedOff_LeavesTheNextHolderItsQueue()
    {
        var first = Take();
        var (second, third) = (Client.AcquireAsync(Some.Key).AsTask(), Client.AcquireAsync(Some.Key).AsTask());
        await first.ReleaseAsync();
        var holder = await second.Soon();

        await Assert.ThrowsAsync<LockLostException>(() => first.SaveAsync().AsTask());

        await holder.ReleaseAsync();
        await using var last = await third.Soon();
        Assert.Single(Service.Acquires);
    }

    [Fact]
    public async Task Resume_WhenItsClientIsDisposedBetweenAttempts_Throws()
    {
        var saved = await Take().DetachAsync();
        Service.OnRenew = static _ => new(new RenewReply(RenewOutcome.Unavailable));
        var resuming = Client.TryResumeAsync(saved).AsTask();

        Client.Dispose();
        Clock.Advance(1);

        await Assert.ThrowsAsync<ObjectDisposedException>(resuming.Soon);
    }

    [Fact]
    public async Task Resume_WithAnInvalidOption_IsRejected()
    {
        var saved = await Take().DetachAsync();

        await Assert.ThrowsAsync<LockRejectedException>(
            () => Client.TryResumeAsync(saved, new() { MaxHold = TimeSpan.Zero }).AsTask());
    }

    [Theory]
    [InlineData(0.5, new[] { 0.5, 0 })]
    [InlineData(5, new[] { 5.0 })]
    public async Task Upgrade_ThatTimesOut_EndsWithATryOnlyAfterAShortWait(double wait, double[] requested)
    {
        var handle = Take(new() { Mode = LockMode.Upgradeable });
        Service.OnAcquire = static (_, _) => new(new AcquireReply(LockOutcome.TimedOut));

        Assert.False(await handle.TryUpgradeAsync(TimeSpan.FromSeconds(wait)).Soon());

        Assert.Equal(requested, Service.Acquires.Skip(1).Select(static request => request.Wait.TotalSeconds));
    }
}
