namespace LockActors.Chaos.Stores;

/// <summary>One Redis, or a quorum. No clock steps forward here: that ends leases early, and nothing tells.</summary>
internal sealed class Masters(MasterSet masters) : Store(masters)
{
    public override Harm[] Harms =>
    [
        .. HarmsOf(masters.Servers),
        Cut,
        Harm.Of("kill a Redis", [.. Enumerable.Range(0, Count)], masters.KillAsync, StartEmptyAsync)
            with { Forgets = true },
        new("step a clock back", random => masters.Servers[random.Next(Count)].StepClockAsync(seconds: -2)),
        .. Count > 1 ? QuorumHarms : [],
    ];

    private int Count => masters.Servers.Length;

    private Harm[] QuorumHarms =>
    [
        SplitVotes,
        new("restart two masters from stale snapshots", RestartFromSnapshotsAsync, Forgets: true),
        new("replace a master", random => ReplaceAsync(random.Next(Count)), Forgets: true),
    ];

    public override string[] Open() => PathsTo(masters.Servers);

    public override Task<IEnumerable<string>> CheckForeignKeysAsync() => masters.CheckForeignKeysAsync();

    private Task StartEmptyAsync(int master) => masters.StartAgainAsync(master, keepData: false);

    private Task ReplaceAsync(int master) => masters.ReplaceAsync(master, PathsOf(master));

    /// <summary>A majority returns with leases that have ended, but not yet expired.</summary>
    private async Task RestartFromSnapshotsAsync(Random random)
    {
        var stale = masters.Shuffle(random)[..2];
        await Task.WhenAll(stale.Select(master => masters.Servers[master].AskAsync("SAVE")));
        await masters.KillAsync(stale[0]);
        await RealTime.PassAsync(random.Next(200, 1500));
        await Task.WhenAll(stale.Select(masters.RestartFromSnapshotAsync));
    }
}
