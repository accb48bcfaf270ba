using LockActors.Client;
using LockActors.TestKit;

namespace LockActors.Conformance;

public abstract partial class ConformanceSuite
{
    /// <summary>Here the lock comes to a waiter, where some services take back what is not confirmed within two
    /// seconds.</summary>
    [SkippableFact]
    public async Task MinHold_OfAClientThatReleasesAtOnceAndEnds_KeepsTheLock()
    {
        using var other = NewClient();
        var before = await GrantedAsync(Key);
        using (var client = NewClient(new AcquireOptions { Wait = LongWait, MinHold = LongWait }))
        {
            var waiting = client.AcquireAsync(Key).AsTask();
            await WaitersAsync(1);
            await Service.ReleaseAsync(Key, before.LeaseId);
            Assert.True(await (await waiting.Soon()).ReleaseAsync());
        }

        await Subject.PassAsync(Brief * 1.25);

        Assert.Null(await other.TryAcquireAsync(Key));
    }

    [SkippableFact]
    public async Task MinHold_OfAClientThatEndsBeforeItsRelease_EndsAsALoss()
    {
        ILockHandle handle;
        using (var client = NewUnrecordedClient())
        {
            handle = await client.AcquireAsync(Key, KeptBriefly).Soon();
        }

        await Subject.PassAsync(Brief * 1.1);

        await Poll.UntilAsync(() => IsReportedLost(Key), $"the loss of {Key}", Soon);
        Assert.False(handle.IsHeld);
    }

    [SkippableFact]
    public async Task LetExpire_OfAHoldOfAScope_IsNotedAndKeepsTheLock()
    {
        var request = Request(scope: "a");
        var lease = (await GrantedAsync(Key, request)).LeaseId;

        Assert.Equal(LetExpireOutcome.NotHeld, await Service.LetExpireAsync(Key, lease, RequestId.New()));
        Assert.Equal(LetExpireOutcome.NotHeld, await Service.LetExpireAsync(Key, default));
        Assert.Equal(LetExpireOutcome.Noted, await Service.LetExpireAsync(Key, lease, request.Id));
        Assert.Equal(LetExpireOutcome.Noted, await Service.LetExpireAsync(Key, lease));

        Assert.Equal(RenewOutcome.Rejected, (await Subject.Service.RenewAsync(Key, lease, TimeSpan.Zero)).Outcome);
        Assert.Equal(LockOutcome.Busy, (await Service.AcquireAsync(Key, Request())).Outcome);
        Assert.Equal(ReleaseOutcome.Released, (await Service.ReleaseAsync(Key, lease, request.Id)).Outcome);
        Assert.Equal(LetExpireOutcome.NotHeld, await Service.LetExpireAsync(Key, lease, request.Id));
    }
}
