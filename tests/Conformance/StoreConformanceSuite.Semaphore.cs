using LockActors.TestKit;

namespace LockActors.Conformance;

public abstract partial class StoreConformanceSuite
{
    /// <summary>Whether the lock may be a semaphore here.</summary>
    private protected virtual bool HasSemaphores => HasReaders;

    /// <summary>Whether a reader may become the writer here.</summary>
    private protected virtual bool HasUpgrades => HasReaders;

    [SkippableFact]
    public async Task Semaphore_LetsInUpToItsLimit_AndTheNextWhenPermitsAreFree()
    {
        if (!HasSemaphores)
        {
            await IsRefusedAsync(Taking(1));
            return;
        }

        var one = await GrantedAsync(Key, Taking(1));
        var two = await GrantedAsync(Key, Taking(2));
        var next = await QueuedAsync(Taking(2, LongWait));
        var rejected = await Service.AcquireAsync(Key, Taking(1) with { Limit = 4 }).Soon();
        Assert.Equal((LockOutcome.Rejected, "limit"), (rejected.Outcome, rejected.Violation!.Field));

        await Service.ReleaseAsync(Key, one.LeaseId);
        Assert.False(next.IsCompleted);
        await Service.ReleaseAsync(Key, two.LeaseId);

        var last = (await next.Soon()).Grant!;
        Assert.Equal(3, new[] { one, two, last }.Select(static grant => grant.Token).Distinct().Count());
        await Service.ReleaseAsync(Key, last.LeaseId);
    }

    [SkippableFact]
    public async Task Semaphore_WithMixedLimits_ServesEachRequestByItsOwnInOrder()
    {
        Skip.IfNot(HasSemaphores, "This service has no semaphores.");
        var old = await GrantedAsync(Key, Taking(3));
        var raised = await GrantedAsync(Key, Taking(1) with { Limit = 5, AllowMixedLimits = true });
        var rejected = await Service.AcquireAsync(Key, Taking(1) with { Limit = 5 }).Soon();
        Assert.Contains("AllowMixedLimits", rejected.Violation!.Message, StringComparison.Ordinal);

        var lowered = await QueuedAsync(Taking(1, LongWait) with { Limit = 2, AllowMixedLimits = true });
        var behind = await QueuedAsync(Taking(1, LongWait) with { Limit = 5, AllowMixedLimits = true }, 2);
        var unchanged = await QueuedAsync(Taking(1, LongWait), 3);
        await Service.ReleaseAsync(Key, old.LeaseId);

        LockGrant[] grants = [(await lowered.Soon()).Grant!, (await behind.Soon()).Grant!];
        Assert.True(grants[0].Token < grants[1].Token);
        Assert.False(unchanged.IsCompleted);
        await Service.ReleaseAsync(Key, raised.LeaseId);
        foreach (var grant in grants.Append((await unchanged.Soon()).Grant!))
        {
            await Service.ReleaseAsync(Key, grant.LeaseId);
        }
    }

    [SkippableFact]
    public async Task Upgrade_KeepsTheLease_AndWaitsForOtherReaders()
    {
        var upgradeable = Request() with { Mode = LockMode.Upgradeable };
        if (!HasUpgrades)
        {
            await IsRefusedAsync(upgradeable);
            return;
        }

        var raises = await GrantedAsync(Key, upgradeable);
        var reader = await GrantedAsync(Key, Reading());
        var waiting = await QueuedAsync(upgradeable with
        {
            Id = RequestId.New(),
            Raises = raises.LeaseId,
            Wait = LongWait,
        });

        await Service.ReleaseAsync(Key, reader.LeaseId);

        var writer = (await waiting.Soon()).Grant!;
        Assert.Equal(raises.LeaseId, writer.LeaseId);
        Assert.True(writer.Token > raises.Token);
        Assert.Equal(LockOutcome.Busy, (await Service.AcquireAsync(Key, Reading())).Outcome);
        Assert.Equal(ReleaseOutcome.Released, (await Service.ReleaseAsync(Key, writer.LeaseId)).Outcome);
    }

    private static LockRequest Taking(int permits, TimeSpan? wait = null) =>
        Request(wait) with { Mode = LockMode.Semaphore, Limit = 3, Permits = permits };
}
