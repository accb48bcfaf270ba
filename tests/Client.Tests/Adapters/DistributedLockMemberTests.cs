using LockActors.Actors;
using LockActors.DistributedLock;
using LockActors.TestKit;
using Medallion.Threading;

namespace LockActors.Client.Tests;

/// <summary>Each mode has four members in DistributedLock, which the adapters forward one by one.</summary>
public sealed class DistributedLockMemberTests
{
    [Theory]
    [InlineData(typeof(IDistributedLock), "Acquire", LockMode.Exclusive)]
    [InlineData(typeof(IDistributedSemaphore), "Acquire", LockMode.Semaphore)]
    [InlineData(typeof(IDistributedReaderWriterLock), "AcquireReadLock", LockMode.Shared)]
    [InlineData(typeof(IDistributedReaderWriterLock), "AcquireWriteLock", LockMode.Exclusive)]
    [InlineData(typeof(IDistributedUpgradeableReaderWriterLock), "AcquireUpgradeableReadLock", LockMode.Upgradeable)]
    public async Task Member_SynchronousOrNot_HoldsItsModeUntilDisposal(Type type, string name, LockMode mode)
    {
        var clock = new SimClock();
        using var service = new LocalLockService(time: clock);
        using var client = new LockClient(service, time: clock);
        var locks = new DistributedLockProvider(client);
        object[] adapters = [locks.CreateLock("k"), locks.CreateSemaphore("k", 2), UpgradeableOf(locks)];
        foreach (var member in new[] { name, $"Try{name}", $"{name}Async", $"Try{name}Async" })
        {
            var result = type.GetMethod(member)!
                .Invoke(adapters.First(type.IsInstanceOfType), [TimeSpan.Zero, CancellationToken.None]);
            var handle = result switch
            {
                ValueTask<IDistributedSynchronizationHandle> pending => await pending,
                ValueTask<IDistributedLockUpgradeableHandle> pending => await pending,
                _ => (IDistributedSynchronizationHandle)result!,
            };
            Assert.Equal((member, mode), (member, (await service.GetAsync("k")).Holder!.Mode));

            if (result == handle)
            {
                handle.Dispose();
            }
            else
            {
                await handle.DisposeAsync();
            }

            Assert.Equal((member, LockState.Free), (member, (await service.GetAsync("k")).State));
        }
    }

    private static IDistributedUpgradeableReaderWriterLock UpgradeableOf(DistributedLockProvider locks) =>
        locks.CreateUpgradeableReaderWriterLock("k");
}
