using LockActors.Client;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Grains.Tests.StoredHolders;

/// <summary>Redis goes back to before an upgrade, and the silo that has granted it fails. The next silo finds the read
/// lock, whose reader has the lease id of the writer.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class LostUpgradeTests : IAsyncLifetime, IAsyncDisposable
{
    private static readonly AcquireOptions Upgradeable = new()
    {
        Mode = LockMode.Upgradeable,
        Ttl = TimeSpan.FromMinutes(9),
        Wait = ApplicationCluster.Patience,
    };

    private readonly ReplaceableLockSilo _silo = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public ValueTask DisposeAsync() => _silo.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [RedisFact]
    public async Task Writer_WhoseUpgradeWasLost_IsNeitherRenewedNorResumed()
    {
        await _silo.StartAsync(StoreKind.Redis);
        await using var plain = await ConnectionMultiplexer.ConnectAsync(
            $"{_silo.Redis.EndPoint},{PatientRedis.Words},allowAdmin=true");
        await using var reader = await _silo.Locks.AcquireAsync("reader", Upgradeable);
        await using var writer = await _silo.Locks.AcquireAsync("writer", Upgradeable);
        await using var toSave = await _silo.Locks.AcquireAsync("saved", Upgradeable);
        var keys = (RedisKey[])(await plain.GetDatabase().ExecuteAsync("KEYS", "*lock:[ws]*"))!;
        var replica = await plain.GetDatabase().StringGetAsync(keys);
        Assert.True(await writer.TryUpgradeAsync());
        Assert.True(await toSave.TryUpgradeAsync());
        var saved = await toSave.SaveAsync();
        await writer.RenewAsync();

        await _silo.KillAsync();
        await Task.WhenAll(
            keys.Zip(replica, (key, value) => plain.GetDatabase().StringSetAsync(key, value, Upgradeable.Ttl)));

        await reader.RenewAsync();
        await Assert.ThrowsAsync<LockLostException>(async () => await writer.RenewAsync());
        Assert.Null(await _silo.Locks.TryResumeAsync(saved, Upgradeable));
    }
}
