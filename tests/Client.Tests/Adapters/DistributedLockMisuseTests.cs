using LockActors.DistributedLock;
using Medallion.Threading;

namespace LockActors.Client.Tests;

/// <summary>DistributedLock throws for a caller's mistake at the call, not when its task is awaited.</summary>
public sealed class DistributedLockMisuseTests : LocalTestBase
{
    [Fact]
    public void Upgrade_ThatIsAMistake_ThrowsAtTheCall()
    {
        var handle = new DistributedLockProvider(First).AcquireUpgradeableReadLock("k");
        BothThrow<ArgumentOutOfRangeException>(handle, TimeSpan.FromSeconds(-2));

        handle.UpgradeToWriteLock();
        BothThrow<InvalidOperationException>(handle, TimeSpan.Zero);

        handle.Dispose();
        BothThrow<ObjectDisposedException>(handle, TimeSpan.Zero);
    }

    [Fact]
    public async Task CreateSemaphore_RefusesTheLimitsThatAnAcquireRefuses()
    {
        var locks = new DistributedLockProvider(First);

        await using var largest = await locks.CreateSemaphore("a", 10_000).AcquireAsync();

        Assert.Throws<ArgumentOutOfRangeException>("maxCount", () => locks.CreateSemaphore("b", 10_001));
        await Assert.ThrowsAsync<LockRejectedException>(
            () => First.AcquireAsync("b", new() { Limit = 10_001 }).AsTask());
    }

    private static void BothThrow<T>(IDistributedLockUpgradeableHandle handle, TimeSpan timeout)
        where T : Exception
    {
        Assert.Throws<T>(() => handle.TryUpgradeToWriteLockAsync(timeout).AsTask().IsCompleted);
        Assert.Throws<T>(() => handle.UpgradeToWriteLockAsync(timeout).AsTask().IsCompleted);
    }
}
