using LockActors.Client.Http;
using LockActors.TestKit;

namespace LockActors.Chaos.Stores;

/// <summary>A quorum whose masters vote only because they were declared new, or have caught up.</summary>
internal sealed class CatchingUpMasters(MasterSet masters) : Store(masters)
{
    /// <summary>Longer than a master may take to catch up, so that it cannot vote because of its uptime.</summary>
    public static readonly TimeSpan LongTtl = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public override bool CatchesUp => true;

    /// <summary>A lease that a master has missed is shown as free after another one restarts, until its renewal.
    /// </summary>
    public override Harm[] Harms =>
    [
        .. HarmsOf(masters.Servers),
        Cut,
        new("restart a Redis empty", random => RestartAsync(random, keepData: false), Forgets: true),
        new("restart a Redis with its data", random => RestartAsync(random, keepData: true)),
        new("restart a Redis twice", random => RestartAsync(random, keepData: false, times: 2), Forgets: true),
        new("restart a Redis and cut", random => RestartAsync(random, keepData: false, during: Cut), Forgets: true),
        SplitVotes,
        new("restart a master from a stale snapshot", RestartFromSnapshotAsync, Forgets: true),
        new("replace a master", ReplaceAsync, Forgets: true),
        new("restart a master after split votes", RestartAfterSplitVotesAsync, Forgets: true),
    ];

    public static async Task<Store> StartAsync()
    {
        var masters = await MasterSet.StartAsync(3, new() { Durable = true });
        await Task.WhenAll(masters.Servers.Select(static master => master.AdmitAsync()));
        return new CatchingUpMasters(masters);
    }

    public override string[] Open() => PathsTo(masters.Servers);

    public override Task<IEnumerable<string>> CheckForeignKeysAsync() => masters.CheckForeignKeysAsync();

    /// <summary>Restarts one master, and waits until it has caught up.</summary>
    /// <param name="during">A fault that begins at about the time of the copy.</param>
    private async Task RestartAsync(Random random, bool keepData, int times = 1, Harm? during = null)
    {
        var master = random.Next(masters.Servers.Length);
        for (var i = 0; i < times; i++)
        {
            await masters.KillAsync(master);
            await masters.StartAgainAsync(master, keepData);
            await RealTime.PassAsync(random.Next(3000, 5000));
        }

        await (during?.DoAsync(random) ?? Task.CompletedTask);
        await UntilCaughtUpAsync(master);
    }

    private async Task RestartFromSnapshotAsync(Random random)
    {
        var master = random.Next(masters.Servers.Length);
        await masters.Servers[master].AskAsync("SAVE");
        await RealTime.PassAsync(random.Next(200, 1500));
        await masters.KillAsync(master);
        await masters.RestartFromSnapshotAsync(master);
        await UntilCaughtUpAsync(master);
    }

    private async Task ReplaceAsync(Random random)
    {
        var master = random.Next(masters.Servers.Length);
        await masters.ReplaceAsync(master, PathsOf(master));
        await UntilCaughtUpAsync(master);
    }

    private async Task RestartAfterSplitVotesAsync(Random random)
    {
        var order = masters.Shuffle(random);
        using var service = new HttpLockService(LockServer!);
        var locks = new SplitLocks(service, outvoted: masters.Servers[order[0]]);
        await locks.AcquireAsync();
        await locks.RenewUntilRepairedAsync();
        await masters.KillAsync(order[1]);
        await masters.StartAgainAsync(order[1], keepData: false);
        await UntilCaughtUpAsync(order[1]);
        await locks.RenewAndReleaseAsync();
    }

    private Task UntilCaughtUpAsync(int master) => Poll.UntilAsync(
        masters.Servers[master].IsAdmittedAsync, $"{masters.Servers[master].EndPoint} to catch up", Patience);
}
