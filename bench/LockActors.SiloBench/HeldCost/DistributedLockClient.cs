using LockActors.UpgradeClient;
using Medallion.Threading.Redis;
using StackExchange.Redis;

namespace LockActors.SiloBench.HeldCost;

/// <summary>Runs a <see cref="RenewingLoad"/> on DistributedLock.Redis, with the default TTL and renewal interval of
/// LockActors.</summary>
internal static class DistributedLockClient
{
    public const string Role = "distributed-lock";

    /// <param name="masters">Their addresses, separated by commas.</param>
    public static async Task RunAsync(string masters, int count)
    {
        var databases = await Task.WhenAll(masters.Split(',').Select(
            static async master => (await ConnectionMultiplexer.ConnectAsync(master)).GetDatabase()));
        await RenewingLoad.RunAsync(count, async key =>
        {
            var handle = await new RedisDistributedLock(key, databases, Configure).AcquireAsync();
            return new(handle, () => !handle.HandleLostToken.IsCancellationRequested);
        });
    }

    private static void Configure(RedisDistributedSynchronizationOptionsBuilder options) =>
        options.Expiry(LockRequest.DefaultTtl).ExtensionCadence(HeldCostTrial.RenewalInterval);
}
