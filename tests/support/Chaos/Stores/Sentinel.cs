using LockActors.TestKit;

namespace LockActors.Chaos.Stores;

/// <summary>A master and its replica, which clients find by Sentinel.</summary>
internal sealed class Sentinel(RedisSentinel redis) : Store(redis)
{
    private ForeignKeys _foreign = null!;

    public override Harm[] Harms =>
    [
        .. HarmsOf(redis.First, redis.Second),
        Harm.Of("freeze Sentinel", [redis.Sentinel], static one => one.FreezeAsync(), static one => one.ThawAsync()),
        new("kill the master", _ => FailOverAsync(), Forgets: true),
    ];

    public override string[] Open() => [redis.ConnectionString];

    public override async Task<IEnumerable<string>> CheckForeignKeysAsync() =>
        await _foreign.FindChangesAsync(await redis.MasterAsync());

    protected override async Task SeedForeignKeysAsync() =>
        _foreign = await ForeignKeys.SeedAsync(await redis.MasterAsync());

    protected override async Task<IEnumerable<string>> AddressesAsync() =>
        [(await redis.MasterAsync()).AnnouncedEndPoint];

    private async Task FailOverAsync()
    {
        await redis.FailOverAsync();
        await redis.UntilReplicatedAsync();
    }
}
