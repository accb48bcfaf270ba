using LockActors.Actors;
using LockActors.Client;
using LockActors.Hosting;
using Moq;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>The recipes work with a strict or loose mock of the client that allows no other calls.</summary>
internal sealed class MoqClient : IExtensionProgram
{
    public async Task RunAsync(StoredValues stored)
    {
        await RunAsync(new Mock<ILockClient>(MockBehavior.Strict));
        await RunAsync(new Mock<ILockClient>(MockBehavior.Loose));
    }

    private static async Task RunAsync(Mock<ILockClient> mock)
    {
        using var service = new LocalLockService();
        await using var real = new LockClient(service);
        mock.Setup(client => client.AcquireAsync(
                It.IsAny<LockKey>(), It.IsAny<AcquireOptions>(), It.IsAny<CancellationToken>()))
            .Returns(real.AcquireAsync).Verifiable(Times.AtMost(3));
        mock.Setup(client => client.TryAcquireAsync(
                It.IsAny<LockKey>(), It.IsAny<AcquireOptions>(), It.IsAny<CancellationToken>()))
            .Returns(real.TryAcquireAsync).Verifiable(Times.AtMost(3));

        await mock.Object.RunAsync("a", (_, _) => Task.CompletedTask);
        await (await mock.Object.AcquireAllAsync(new LockKey[] { "b" })).DisposeAsync();
        using var worker = new Worker(mock.Object);
        await worker.StartAsync(CancellationToken.None);
        await worker.ExecuteTask!;

        mock.Verify();
        mock.VerifyNoOtherCalls();
    }

    private sealed class Worker(ILockClient client) : LockBackgroundService(client, "c")
    {
        protected override Task ExecuteAsync(ILockHandle handle, CancellationToken cancellationToken) =>
            Task.CompletedTask;
    }
}
