using LockActors.DistributedLock;
using Medallion.Threading;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Client.Tests;

/// <summary>How an application chooses these locks for DistributedLock's interface.</summary>
public sealed class DistributedLockSetupTests : LocalTestBase
{
    [Fact]
    public async Task AddLockActorsDistributedLock_TakesThePlaceOfAnotherProvider()
    {
        var services = new ServiceCollection();
        services.AddSingleton<IDistributedLockProvider>(static _ => throw new InvalidOperationException("Another."));
        services.AddLockActorsDistributedLock().UseLocal();
        await using var provider = services.BuildServiceProvider();
        var locks = provider.GetRequiredService<IDistributedLockProvider>();

        await using var handle = await locks.AcquireLockAsync("orders/42");

        Assert.Single(provider.GetServices<IDistributedLockProvider>());
        Assert.Null(await provider.GetRequiredService<ILockClient>().TryAcquireAsync("orders/42"));
        Assert.Equal("orders/42", handle.AsLockHandle().Key.Value);
    }

    [Fact]
    public void AddLockActorsDistributedLock_BesideAClient_NeedsNoTransportOfItsOwn()
    {
        var services = new ServiceCollection();
        services.AddLockClient().UseLocal();
        services.AddLockActorsDistributedLock();
        using var provider = services.BuildServiceProvider();

        using var handle = provider.GetRequiredService<IDistributedLockProvider>().AcquireLock("orders/42");

        Assert.True(handle.AsLockHandle().IsHeld);
    }

    [Fact]
    public void AddLockActorsDistributedLock_AddsEveryProvider()
    {
        var services = new ServiceCollection();
        services.AddLockActorsDistributedLock().UseLocal();
        using var provider = services.BuildServiceProvider();

        using var reader = provider.GetRequiredService<IDistributedReaderWriterLockProvider>()
            .AcquireReadLock("prices");
        using var raises = provider.GetRequiredService<IDistributedUpgradeableReaderWriterLockProvider>()
            .AcquireUpgradeableReadLock("prices");
        using var permit = provider.GetRequiredService<IDistributedSemaphoreProvider>().AcquireSemaphore("exports", 1);

        Assert.False(raises.TryUpgradeToWriteLock());
        var locks = provider.GetRequiredService<IDistributedLockProvider>();
        Assert.Null(locks.TryAcquireLock("prices"));
        Assert.Null(locks.TryAcquireLock("exports"));
    }

    /// <summary>Readers and permits of another library have keys of their own: instances that are not upgraded yet
    /// would not see these.</summary>
    [Fact]
    public void AddLockActorsDistributedLock_KeepsOtherProvidersOfSharedLocks()
    {
        var other = new DistributedLockProvider(First);
        var services = new ServiceCollection();
        services.AddSingleton<IDistributedReaderWriterLockProvider>(other);
        services.AddSingleton<IDistributedUpgradeableReaderWriterLockProvider>(other);
        services.AddSingleton<IDistributedSemaphoreProvider>(other);
        services.AddLockActorsDistributedLock().UseLocal();
        using var provider = services.BuildServiceProvider();

        Assert.Same(other, provider.GetRequiredService<IDistributedReaderWriterLockProvider>());
        Assert.Same(other, provider.GetRequiredService<IDistributedUpgradeableReaderWriterLockProvider>());
        Assert.Same(other, provider.GetRequiredService<IDistributedSemaphoreProvider>());
    }

    [Fact]
    public void AddLockActorsDistributedLock_BesideReadersOfAnotherLibrary_AddsNoneThatMissThem()
    {
        var services = new ServiceCollection();
        services.AddSingleton<IDistributedReaderWriterLockProvider>(new DistributedLockProvider(First));
        services.AddLockActorsDistributedLock().UseLocal();
        using var provider = services.BuildServiceProvider();

        Assert.Null(provider.GetService<IDistributedUpgradeableReaderWriterLockProvider>());
        Assert.NotNull(provider.GetService<IDistributedSemaphoreProvider>());
    }

    [Fact]
    public void AsLockHandle_OfAnotherLibrary_SaysWhose()
    {
        var error = Assert.Throws<ArgumentException>(() => new ForeignHandle().AsLockHandle());
        Assert.Contains("A ForeignHandle is not a lock of LockActors", error.Message, StringComparison.Ordinal);
    }

    private sealed class ForeignHandle : IDistributedSynchronizationHandle
    {
        public CancellationToken HandleLostToken => default;

        public void Dispose()
        {
        }

        public ValueTask DisposeAsync() => default;
    }
}
