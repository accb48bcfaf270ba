using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A service provider disposes of a store synchronously or asynchronously, as it is disposed of itself.
/// </summary>
public sealed class StoreDisposalTests
{
    private const string Name = "name=of-the-store";

    [RedisTheory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public async Task Dispose_SynchronousOrNot_ClosesTheConnectionToEachMaster(int masters, bool isSynchronous)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        var store = rig.Store(
            static options => options with { Masters = [.. options.Masters.Select(static one => $"{one},{Name}")] });
        await store.WarmAsync();
        await UntilConnectedAsync(rig, true);

        if (isSynchronous)
        {
            ((IDisposable)store).Dispose();
        }
        else
        {
            await ((IAsyncDisposable)store).DisposeAsync();
        }

        await UntilConnectedAsync(rig, false);
    }

    private static Task UntilConnectedAsync(RedisRig rig, bool isConnected) =>
        Task.WhenAll(rig.Servers.Select(server => Poll.UntilAsync(
            async () => (await server.AskAsync("CLIENT LIST")).Contains(Name, StringComparison.Ordinal) == isConnected,
            "the store's connections",
            LockRequests.Patience)));
}
