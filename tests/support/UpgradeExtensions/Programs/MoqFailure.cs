using LockActors.Actors;
using LockActors.Client;
using Moq;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>An exception that a test sets up for a default member reaches the caller.</summary>
internal sealed class MoqFailure : IExtensionProgram
{
    public async Task RunAsync(StoredValues stored)
    {
        using var service = new LocalLockService();
        await using var real = new LockClient(service);
        var saved = await (await real.AcquireAsync("a")).SaveAsync();
        var mock = new Mock<ILockService>();
        mock.Setup(it => it.ResumeAsync("a", It.IsAny<ResumeRequest>(), It.IsAny<CancellationToken>()))
            .Throws<NotSupportedException>();
        await using var client = new LockClient(mock.Object);

        await Assert.ThrowsAsync<NotSupportedException>(async () => await client.TryResumeAsync(saved));
    }
}
