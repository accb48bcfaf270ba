using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>A handle has the same features, however the application got it.</summary>
public sealed class HandleOriginTests : LocalTestBase
{
    public enum Origin
    {
        Acquired,
        Tried,
        HandedOff,
        Upgraded,
        Resumed,
        ResumedTwice,
    }

    public static TheoryData<Origin> Origins => [.. Enum.GetValues<Origin>()];

    [Theory]
    [MemberData(nameof(Origins))]
    public async Task Handle_RenewsItselfUntilItIsDisposedOf(Origin origin)
    {
        var handle = await GetAsync(origin, new());

        Clock.Advance(100);

        Assert.Null(await Second.TryAcquireAsync(Some.Key));
        await handle.DisposeAsync();
        Assert.True((await Second.TryAcquireAsync(Some.Key))!.Token > handle.Token);
    }

    [Theory]
    [MemberData(nameof(Origins))]
    public async Task Revoke_IsReportedByTheNextRenewal(Origin origin)
    {
        var handle = await GetAsync(origin, new());

        await Service.RevokeAsync(Some.Key);
        Clock.Advance(11);

        await AssertLostAsync(handle);
    }

    [Theory]
    [MemberData(nameof(Origins))]
    public async Task ManualRenewal_LetsTheLeaseExpire(Origin origin)
    {
        var handle = await GetAsync(origin, new() { Renewal = Renewal.Manual });

        Clock.Advance(31);

        await AssertLostAsync(handle);
    }

    [Theory]
    [MemberData(nameof(Origins))]
    public async Task MaxHold_EndsTheRenewals(Origin origin)
    {
        var handle = await GetAsync(origin, new() { MaxHold = TimeSpan.FromSeconds(60) });

        Clock.Advance(59);
        Assert.True(handle.IsHeld);
        Clock.Advance(32);

        await AssertLostAsync(handle);
    }

    [Theory]
    [MemberData(nameof(Origins))]
    public async Task Dispose_OfTheClient_LetsTheLeaseExpire(Origin origin)
    {
        var handle = await GetAsync(origin, new());

        await First.DisposeAsync();
        Clock.Advance(31);

        await AssertLostAsync(handle);
    }

    [Theory]
    [MemberData(nameof(Origins))]
    public async Task Detach_PassesOnTheLockWithItsFencingToken(Origin origin)
    {
        var handle = await GetAsync(origin, new());

        var resumed = await Second.TryResumeAsync(await handle.DetachAsync());

        Assert.Equal(handle.Token, resumed!.Token);
        Assert.True(await resumed.ReleaseAsync());
    }

    private static async Task AssertLostAsync(ILockHandle handle)
    {
        await Poll.UntilAsync(() => handle.LostToken.IsCancellationRequested, "LostToken", TimeSpan.FromSeconds(30));
        Assert.False(handle.IsHeld);
    }

    private async Task<ILockHandle> GetAsync(Origin origin, AcquireOptions options)
    {
        switch (origin)
        {
            case Origin.Acquired:
                return await First.AcquireAsync(Some.Key, options);
            case Origin.Tried:
                return (await First.TryAcquireAsync(Some.Key, options))!;
            case Origin.HandedOff:
                var previous = await GetAsync(Origin.Acquired, options);
                var next = GetAsync(Origin.Acquired, options);
                await previous.DisposeAsync();
                return await next.Soon();
            case Origin.Upgraded:
                var reader = await First.AcquireAsync(Some.Key, options with { Mode = LockMode.Upgradeable });
                Assert.True(await reader.TryUpgradeAsync());
                return reader;
            default:
                var saver = await GetAsync(origin == Origin.Resumed ? Origin.Acquired : Origin.Resumed, new());
                return (await First.TryResumeAsync(await saver.DetachAsync(), options))!;
        }
    }
}
