using LockActors.TestingHost;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Storage;

namespace LockActors.Grains.Tests;

/// <summary>The storage of a test cluster decides between two activations of one lock, as a real one does.</summary>
public sealed class ClusterMemoryStorageTests
{
    private static readonly GrainId Row = GrainId.Create("lease", "orders/42");

    [Fact]
    public async Task Write_WhenAnotherSiloWroteFirst_IsRefused()
    {
        await using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var storage = new ClusterMemoryStorage(new(), services.GetRequiredService<Serializer>());
        var first = new GrainState<int>(1);
        await storage.WriteStateAsync("state", Row, first);
        var stale = new GrainState<int>(3, first.ETag);
        await storage.WriteStateAsync("state", Row, new GrainState<int>(2, first.ETag));

        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync("state", Row, stale));
        await Assert.ThrowsAsync<InconsistentStateException>(
            () => storage.WriteStateAsync("state", Row, new GrainState<int>(4)));

        await storage.ReadStateAsync("state", Row, stale);
        Assert.Equal(2, stale.State);
    }
}
