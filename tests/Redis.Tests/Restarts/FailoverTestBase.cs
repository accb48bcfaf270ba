using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Each test has a master with a replica, and an address that leads to the master.</summary>
public abstract class FailoverTestBase : IAsyncLifetime
{
    private ForeignKeys _foreign = null!;

    private protected RedisRig Rig { get; } = new() { Servers = [] };

    private protected ReplicatedRedis Pair { get; private set; } = null!;

    private protected RedisPath Address { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        Pair = await ReplicatedRedis.StartAsync();
        _foreign = await ForeignKeys.SeedAsync(Pair.Master);
        await Pair.UntilCaughtUpAsync();
        Address = RedisPath.To(Pair.Master);
    }

    public async Task DisposeAsync()
    {
        await Rig.DisposeAsync();
        await Address.DisposeAsync();
        await using var pair = Pair;
        Assert.Empty(await _foreign.FindChangesAsync(pair.Master));
    }
}
