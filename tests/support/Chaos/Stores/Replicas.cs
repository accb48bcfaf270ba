using LockActors.TestKit;

namespace LockActors.Chaos.Stores;

/// <summary>A master, and a replica that lags.</summary>
internal sealed class Replicas(ReplicatedRedis redis) : Store(redis)
{
    private ForeignKeys _foreign = null!;

    public override Harm[] Harms =>
    [
        .. HarmsOf(redis.Master, redis.Replica),
        Cut,
        new("kill the master", _ => FailOverAsync(ahead: 0), Forgets: true),
        new("kill the master of a replica whose clock is ahead", _ => FailOverAsync(ahead: 12), Forgets: true),
        new("swap master and replica", _ => SwitchOverAsync(), Forgets: true),
    ];

    public override string[] Open() => [string.Join(',', PathsTo(redis.Master, redis.Replica))];

    public override Task<IEnumerable<string>> CheckForeignKeysAsync() => _foreign.FindChangesAsync(redis.Master);

    protected override async Task SeedForeignKeysAsync()
    {
        _foreign = await ForeignKeys.SeedAsync(redis.Master);
        await redis.UntilCaughtUpAsync();
    }

    private async Task FailOverAsync(int ahead)
    {
        await redis.Replica.StepClockAsync(redis.Master.SecondsAhead + ahead - redis.Replica.SecondsAhead);
        await redis.FailOverAsync();
        await redis.RestartReplicaAsync();
    }

    private async Task SwitchOverAsync()
    {
        await redis.SwitchOverAsync();
        await redis.UntilCaughtUpAsync();
    }
}
