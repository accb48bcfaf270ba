using LockActors.Actors;
using LockActors.Engine;
using Moq;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>Lock grains work with a strict mock of the store.</summary>
internal sealed class MoqStore : IExtensionProgram
{
    public async Task RunAsync(StoredValues stored)
    {
        var mock = new Mock<ILeaseStore>(MockBehavior.Strict);
        mock.Setup(it => it.IsDurable).Returns(true);
        mock.Setup(it => it.PlacesUnseen).Returns(false);
        mock.Setup(it => it.SharesReaders).Returns(false);
        mock.Setup(it => it.LongestTtl).Returns(TimeSpan.MaxValue);
        mock.Setup(it => it.Linger).Returns(TimeSpan.Zero);
        mock.Setup(it => it.LoadAsync(It.IsAny<LockKey>())).ReturnsAsync(new StoredState(IsKnown: true));
        mock.Setup(it => it.PlaceAsync(It.IsAny<LockKey>(), It.IsAny<StoreEffect>())).ReturnsAsync(StoreReply.Done);
        mock.Setup(it => it.ExtendAsync(It.IsAny<LockKey>(), It.IsAny<StoreEffect>())).ReturnsAsync(StoreReply.Done);
        mock.Setup(it => it.RemoveAsync(It.IsAny<LockKey>(), It.IsAny<StoreEffect>())).ReturnsAsync(StoreReply.Done);
        await using var hosts = new Hosts();
        var silo = await hosts.StartSiloAsync(silo => silo.AddLockGrains(options => options.Store = mock.Object));

        await LockCycle.RunAsync(silo);

        mock.Verify(it => it.PlaceAsync("orders/42", It.IsAny<StoreEffect>()));
    }
}
