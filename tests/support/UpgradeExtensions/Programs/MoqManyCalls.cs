using LockActors.Actors;
using LockActors.Client;
using Moq;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>A call on a mock costs no more after many others. Allocations show that without a clock.</summary>
internal sealed class MoqManyCalls : IExtensionProgram
{
    public async Task RunAsync(StoredValues stored)
    {
        using var service = new LocalLockService();
        using var real = new LockClient(service);
        var mock = new Mock<ILockClient>();
        mock.Setup(it => it.AcquireAsync("a", It.IsAny<AcquireOptions>(), It.IsAny<CancellationToken>()))
            .Returns(real.AcquireAsync);

        var first = await AllocationsOfCallsAsync(mock.Object);
        var second = await AllocationsOfCallsAsync(mock.Object);

        Assert.True(second < 2 * first, $"Later calls cost more: {second} bytes after {first}.");
    }

    private static async Task<long> AllocationsOfCallsAsync(ILockClient client)
    {
        var before = GC.GetTotalAllocatedBytes(precise: true);
        for (var call = 0; call < 1000; call++)
        {
            await client.RunAsync("a", (_, _) => Task.CompletedTask);
        }

        return GC.GetTotalAllocatedBytes(precise: true) - before;
    }
}
