using LockActors.TestKit;

namespace LockActors.Chaos.Stores;

/// <summary>A master and its replica, which clients find by Sentinel.</summary>
internal sealed class Sentinel(RedisSentinel redis) : Store(redis)
{
    public override Harm[] Harms =>
    [
        .. HarmsOf(redis.First, redis.Second),
        Harm.Of("freeze Sentinel", [redis.Sentinel], static one => one.FreezeAsync(), static one => one.ThawAsync()),
        new("kill the master", _ => FailOverAsync(), Forgets: true),
    ];

    public override string[] Open() => [redis.ConnectionString];

    protected override async Task<IEnumerable<string>> AddressesAsync() =>
        [(await redis.MasterAsync()).AnnouncedEndPoint];

    private async Task FailOverAsync()
    {
        await redis.FailOverAsync();
        await redis.UntilReplicatedAsync();
    }
}
