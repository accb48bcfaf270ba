using LockActors.Actors;

namespace LockActors.Redis.Tests;

internal static class KeyRoutingExtensions
{
    /// <summary>Waits until the store of one Redis knows whether it may send batches.</summary>
    public static async Task<KeyRouting> ProbeRoutingAsync(this ILeaseStore store)
    {
        var link = ((RedisLeaseStore)store).Master.Link;
        return await link.Routing.ProbeAsync(await link.ConnectAsync());
    }
}
