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

    [SkippableTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Resume_WithAnotherName_ShowsThatHolder(LockMode mode)
    {
        SkipWithout(mode, Route.SameService);
        using var resuming = NewUnrecordedClient();
        var saved = await DetachAsync(InMode(Waiting, mode));

        await using var handle = await resuming.TryResumeAsync(saved, new() { Holder = "bob ü" }).Soon();

        Assert.Equal("bob ü", (await Subject.Service.GetAsync(Key).Soon()).Holder!.Name);
    }

    [SkippableTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Resume_Twice_LetsOnlyTheFirstReleaseReturnTrue(LockMode mode)
    {
        SkipWithout(mode, Route.SameService);
        using var client = NewUnrecordedClient();
        var saved = await DetachAsync(InMode(Waiting, mode));
        var one = await client.TryResumeAsync(saved).Soon();
        var other = await client.TryResumeAsync(saved).Soon();

        Assert.True(await one!.ReleaseAsync().Soon());
        var third = await client.AcquireAsync(Key, Waiting).Soon();

        Assert.False(await other!.ReleaseAsync().Soon());
        Assert.True(await third.ReleaseAsync().Soon());
    }

    [SkippableFact]
    public async Task Resume_WithALimitOutOfRange_IsRejected()
    {
        var reply = await Subject.Service.ResumeAsync(Key, new(LeaseId.New(), Ttl) { Limit = -1 }).Soon();

        Assert.Equal((RenewOutcome.Rejected, "limit"), (reply.Outcome, reply.Violation?.Field));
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
