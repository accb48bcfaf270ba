using LockActors.Actors;
using LockActors.Client;
using Moq;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>A mock that forwards <c>GetService</c> gives a lock set the inner client's defaults.</summary>
internal sealed class MoqCapability : IExtensionProgram
{
    public async Task RunAsync(StoredValues stored)
    {
        using var service = new LocalLockService();
        await using var real = new LockClient(service, new() { Acquire = new() { Wait = TimeSpan.FromHours(2) } });
        var mock = new Mock<ILockClient>(MockBehavior.Strict);
        mock.Setup(it => it.GetService(It.IsAny<Type>())).Returns(((ILockClient)real).GetService);
        mock.Setup(it => it.TryAcquireAsync(
                "a", It.Is<AcquireOptions>(call => call.Wait > TimeSpan.FromHours(1)), It.IsAny<CancellationToken>()))
            .Returns(real.TryAcquireAsync);

        await using var set = await mock.Object.AcquireAllAsync(new LockKey[] { "a" });

        mock.VerifyAll();
    }
}
