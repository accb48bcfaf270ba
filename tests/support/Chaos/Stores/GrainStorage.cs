namespace LockActors.Chaos.Stores;

/// <summary>A Redis that silos use as grain storage. It loses no data, as grain storage requires.</summary>
internal sealed class GrainStorage(MasterSet redis) : Store(redis)
{
    public override Harm[] Harms =>
    [
        .. HarmsOf(redis.Servers),
        Cut,
        Harm.Of("kill a Redis", [0], redis.KillAsync, master => redis.StartAgainAsync(master, keepData: true)),
    ];

    public override string[] Open() => PathsTo(redis.Servers);

    public override Task<IEnumerable<string>> CheckForeignKeysAsync() => redis.CheckForeignKeysAsync();
}
