using LockActors.Actors;
using LockActors.Client;
using Moq;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>A client acquires and resumes locks over a strict mock of the service.</summary>
internal sealed class MoqService : IExtensionProgram
{
    public async Task RunAsync(StoredValues stored)
    {
        using var service = new LocalLockService();
        await using var real = new LockClient(service);
        var mock = new Mock<ILockService>(MockBehavior.Strict);
        mock.Setup(it => it.AcquireAsync(
                It.IsAny<LockKey>(), It.IsAny<LockRequest>(), It.IsAny<CancellationToken>()))
            .Returns(service.AcquireAsync);
        mock.Setup(it => it.RenewAsync(
                It.IsAny<LockKey>(), It.IsAny<LeaseId>(), It.IsAny<TimeSpan>(), It.IsAny<CancellationToken>()))
            .Returns(service.RenewAsync);
        mock.Setup(it => it.ReleaseAsync(
                It.IsAny<LockKey>(), It.IsAny<LeaseId>(), It.IsAny<RequestId?>(), It.IsAny<CancellationToken>()))
            .Returns(service.ReleaseAsync);
        await using var client = new LockClient(mock.Object);
        var saved = await (await real.AcquireAsync("a", new AcquireOptions { Ttl = Hosts.Patience })).SaveAsync();

        var resumed = await client.TryResumeAsync(saved);
        var acquired = await client.AcquireAsync("b");

        Assert.True(await resumed!.ReleaseAsync());
        Assert.True(await acquired.ReleaseAsync());
        mock.VerifyAll();
        mock.VerifyNoOtherCalls();
    }
}
