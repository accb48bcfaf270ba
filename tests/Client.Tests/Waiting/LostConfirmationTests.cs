using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>One activation has made a grant, and another one answers its confirmation with "lost".</summary>
public sealed class LostConfirmationTests
{
    [Theory]
    [InlineData(LockMode.Shared, false, 1)]
    [InlineData(LockMode.Upgradeable, false, 1)]
    [InlineData(LockMode.Semaphore, false, 1)]
    [InlineData(LockMode.Semaphore, true, 0)]
    public async Task Share_IsReleasedUnlessItsCallerMayRepeatTheRequest(LockMode mode, bool outlivesCall, int releases)
    {
        var service = new ScriptedLockService(new SimClock());
        service.OnAcquire = (request, _) => new(service.Granted(request, confirmed: false));
        service.OnConfirm = static () => new(new RenewReply(RenewOutcome.Lost));
        var request = Some.LockRequest(1) with
        {
            Mode = mode,
            Limit = mode == LockMode.Semaphore ? 2 : 0,
            OutlivesCall = outlivesCall,
        };

        var reply = await service.AcquireAsync(Some.Key, request).Soon();

        Assert.Equal(LockOutcome.Ended, reply.Outcome);
        Assert.Equal(Enumerable.Repeat<RequestId?>(request.Id, releases), service.ReleasedHolds);
    }
}
