using LockActors.Client;
using LockActors.TestKit;

namespace LockActors.Conformance;

/// <summary>A lock that one client saves and another resumes. The history checker knows one holder for each grant, so
/// these cases are not recorded.</summary>
public abstract partial class StoreConformanceSuite
{
    [SkippableTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Resume_ByAnotherClient_HoldsTheLockWithItsTokenUntilItReleases(LockMode mode)
    {
        SkipWithout(mode, Route.SameService);
        using var resuming = NewUnrecordedClient();
        var options = InMode(Waiting with { KeepIdle = TimeSpan.FromSeconds(10) }, mode);
        var saved = await DetachAsync(options);

        var handle = await resuming.TryResumeAsync(saved).Soon();

        Assert.Equal((saved.FencingToken, mode), (handle!.FencingToken, handle.Mode));
        Assert.Equal(LockOutcome.Busy, (await Subject.Service.AcquireAsync(Key, Request()).Soon()).Outcome);
        Assert.True(await handle.ReleaseAsync().Soon());
        Assert.Null(await resuming.TryResumeAsync(saved).Soon());
        await using var next = await resuming.TryAcquireAsync(Key, new() { Ttl = Ttl }).Soon();
        Assert.True(next!.FencingToken > saved.FencingToken);
    }

    /// <summary>The instance that granted the lease sees it expire, and must leave it in the store.</summary>
    [SkippableFact]
    public async Task Resume_AtAnotherInstance_OutlastsTheLeaseThatTheFirstInstanceKnows()
    {
        var other = Subject.ConnectToOtherInstance();
        Skip.If(other is null, "This store has only one instance.");
        using var resuming = new LockClient(other, new() { CleanupTimeout = Soon }, Subject.Time);
        var begun = Subject.Time.Monotonic();
        var saved = await DetachAsync(Waiting with { Ttl = Brief });
        var handle = await resuming.TryResumeAsync(saved, new() { Ttl = Ttl }).Soon();
        Skip.If(Subject.Time.Monotonic() - begun > Brief * 0.9, "The machine was paused for the whole lease.");

        await Subject.PassAsync(Brief * 1.2);

        Assert.Equal(LockOutcome.Busy, (await Subject.Service.AcquireAsync(Key, Request()).Soon()).Outcome);
        await handle!.RenewAsync();
        Assert.True(await handle.ReleaseAsync().Soon());
        Assert.Equal(LockOutcome.Granted, (await Subject.Service.AcquireAsync(Key, Request()).Soon()).Outcome);
    }

    private async Task<SavedLock> DetachAsync(AcquireOptions options)
    {
        await using var client = NewUnrecordedClient();
        await using var handle = await client.AcquireAsync(Key, options).Soon();
        return await handle.DetachAsync().Soon();
    }
}
