using LockActors.Client;
using LockActors.DistributedLock;
using LockActors.TestKit;
using Medallion.Threading;

namespace LockActors.Conformance;

/// <summary>What DistributedLock promises of every <see cref="IDistributedUpgradeableReaderWriterLock"/>, on each
/// transport and store whose readers may become the writer.</summary>
public abstract partial class ConformanceSuite
{
    [SkippableFact]
    public async Task UpgradeableReadLock_LetsReadersIn_AndNeitherAWriterNorItsLike()
    {
        using var client = NewUpgradeClient(out var one);
        await using var reader = await one.AcquireReadLockAsync();

        foreach (var (_, take) in Members)
        {
            await using var raises = await take(UpgradeableMembersOf(one), null, default).Soon();
            Assert.True(raises!.AsLockHandle().IsHeld);
            Assert.NotNull(await one.TryAcquireReadLockAsync());
            Assert.Null(one.TryAcquireUpgradeableReadLock());
            Assert.Null(await one.TryAcquireUpgradeableReadLockAsync());
            Assert.Null(await one.TryAcquireWriteLockAsync());
        }
    }

    [SkippableFact]
    public async Task Upgrade_WhenTheReadersHaveGone_KeepsEveryoneOut()
    {
        using var client = NewUpgradeClient(out var one);

        foreach (var (_, upgrade) in Members)
        {
            var reader = await one.AcquireReadLockAsync();
            await using var raises = await one.AcquireUpgradeableReadLockAsync();
            var (token, lost) = (raises.AsLockHandle().Token, raises.HandleLostToken);
            var upgrading = upgrade(UpgradesOf(raises), LongWait, default);
            await WaitersAsync(1, upgrading);
            Assert.Null(await one.TryAcquireReadLockAsync());
            Assert.False(upgrading.IsCompleted);

            await reader.DisposeAsync();

            Assert.NotNull(await upgrading.Soon());
            Assert.True(raises.AsLockHandle().Token > token);
            Assert.Null(await one.TryAcquireReadLockAsync());
            Assert.False(lost.IsCancellationRequested);
            await Assert.ThrowsAsync<InvalidOperationException>(() => raises.UpgradeToWriteLockAsync().AsTask());
        }

        Assert.Equal(LockState.Free, (await Service.GetAsync(Key)).State);
    }

    [SkippableFact]
    public async Task Upgrade_WhenTheTimeIsOver_LeavesTheReaderAsItWas()
    {
        using var client = NewUpgradeClient(out var one);
        await using var reader = await one.AcquireReadLockAsync();
        await using var raises = await one.AcquireUpgradeableReadLockAsync();
        Assert.False(raises.TryUpgradeToWriteLock());
        Assert.False(await raises.TryUpgradeToWriteLockAsync());

        await TimeOutAsync(UpgradesOf(raises));

        Assert.True(raises.AsLockHandle().IsHeld);
        await using var beside = await one.TryAcquireReadLockAsync();
        Assert.NotNull(beside);
    }

    [SkippableFact]
    public async Task Upgrade_CancelledWhileItWaits_LeavesTheReaderAsItWas()
    {
        using var client = NewUpgradeClient(out var one);
        await using var reader = await one.AcquireReadLockAsync();
        await using var raises = await one.AcquireUpgradeableReadLockAsync();

        foreach (var (_, upgrade) in Members)
        {
            using var impatience = new CancellationTokenSource();
            var upgrading = upgrade(UpgradesOf(raises), LongWait, impatience.Token);
            await WaitersAsync(1, upgrading);

            await impatience.CancelAsync();

            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => upgrading.Soon());
            await WaitersAsync(0);
            Assert.True(raises.AsLockHandle().IsHeld);
        }
    }

    [SkippableFact]
    public async Task Upgrade_WhoseLockIsReleasedOrLostMeanwhile_Throws()
    {
        using var client = NewUpgradeClient(out var one, BriefLease);
        var raises = await one.AcquireUpgradeableReadLockAsync();
        await using (await one.AcquireReadLockAsync())
        {
            var upgrading = raises.UpgradeToWriteLockAsync().AsTask();
            await WaitersAsync(1, upgrading);
            await raises.DisposeAsync();
            await Assert.ThrowsAsync<LockLostException>(() => upgrading.Soon());

            raises = await one.AcquireUpgradeableReadLockAsync();
            upgrading = raises.UpgradeToWriteLockAsync().AsTask();
            await WaitersAsync(1, upgrading);
            await Service.RevokeAsync(Key);
            await PassUntilAsync(() => Task.FromResult(upgrading.IsCompleted), "the end of the upgrade");
            await Assert.ThrowsAsync<LockLostException>(() => upgrading);
        }
    }

    [SkippableFact]
    public async Task UpgradeableReadLock_WhenTheTimeIsOver_ThrowsOrIsNull()
    {
        using var client = NewUpgradeClient(out var one);

        await TimeOutWaitsAsync(UpgradeableMembersOf(one));
    }

    [SkippableFact]
    public async Task UpgradeableReadLock_WithABadArgument_ThrowsBeforeItAsks()
    {
        using var client = NewUpgradeClient(out var one);
        await RefuseBadArgumentsAsync(UpgradeableMembersOf(one));
        Assert.Equal(LockState.Free, (await Service.GetAsync(Key)).State);
        var raises = await one.AcquireUpgradeableReadLockAsync();

        await RefuseBadArgumentsAsync(UpgradesOf(raises));

        Assert.NotNull(await one.TryAcquireReadLockAsync());
        await raises.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => raises.TryUpgradeToWriteLockAsync().AsTask());
        Assert.Throws<ArgumentNullException>(
            () => new DistributedLockProvider(client).CreateUpgradeableReaderWriterLock(null!));
    }

    [SkippableFact]
    public async Task Upgrade_OfALockThatIsLost_Throws()
    {
        using var client = NewUpgradeClient(out var one, BriefLease);
        await using var raises = await one.AcquireUpgradeableReadLockAsync();
        var lost = raises.HandleLostToken;

        await Service.RevokeAsync(Key);
        await PassUntilAsync(() => Task.FromResult(lost.IsCancellationRequested), "the loss to be told");

        await Assert.ThrowsAsync<LockLostException>(() => raises.TryUpgradeToWriteLockAsync().AsTask());
    }

    [SkippableFact]
    public async Task UpgradeableReadLock_WhereThereIsNone_IsRefused()
    {
        Skip.If(HasUpgrades, "The case is for stores without upgrades.");
        using var client = NewClient();
        var one = new DistributedLockProvider(client).CreateUpgradeableReaderWriterLock(Key.Value);

        var error = await Assert.ThrowsAsync<LockRejectedException>(
            () => one.TryAcquireUpgradeableReadLockAsync().AsTask());

        Assert.Equal("mode", error.Violation?.Field);
        Assert.NotNull(await one.TryAcquireReadLockAsync());
    }

    private static IDistributedLock UpgradeableMembersOf(IDistributedUpgradeableReaderWriterLock one) => new Side(
        one.TryAcquireUpgradeableReadLock,
        one.AcquireUpgradeableReadLock,
        async (timeout, token) => await one.TryAcquireUpgradeableReadLockAsync(timeout, token),
        async (timeout, token) => await one.AcquireUpgradeableReadLockAsync(timeout, token));

    /// <summary>An upgrade as a lock that is taken: its handle is the upgraded one.</summary>
    private static IDistributedLock UpgradesOf(IDistributedLockUpgradeableHandle raises) => new Side(
        (timeout, token) => raises.TryUpgradeToWriteLock(timeout, token) ? raises : null,
        (timeout, token) =>
        {
            raises.UpgradeToWriteLock(timeout, token);
            return raises;
        },
        async (timeout, token) => await raises.TryUpgradeToWriteLockAsync(timeout, token) ? raises : null,
        async (timeout, token) =>
        {
            await raises.UpgradeToWriteLockAsync(timeout, token);
            return raises;
        });

    private LockClient NewUpgradeClient(
        out IDistributedUpgradeableReaderWriterLock one, AcquireOptions? acquire = null)
    {
        Skip.IfNot(HasUpgrades, "This store has no upgrades.");
        var client = NewClient(acquire);
        one = new DistributedLockProvider(client).CreateUpgradeableReaderWriterLock(Key.Value);
        return client;
    }
}
