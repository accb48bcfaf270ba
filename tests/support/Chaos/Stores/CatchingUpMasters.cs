using LockActors.TestKit;

namespace LockActors.Chaos.Stores;

/// <summary>A quorum whose masters vote only because they were declared new, or have caught up.</summary>
internal sealed class CatchingUpMasters(RedisServer[] masters) : Store([.. masters])
{
    /// <summary>Longer than a master may take to catch up, so that it cannot vote because of its uptime.</summary>
    public static readonly TimeSpan LongTtl = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public override bool CatchesUp => true;

    /// <summary>A lease that a master has missed is shown as free after another one restarts, until its renewal.
    /// </summary>
    public override Harm[] Harms =>
    [
        .. HarmsOf(masters),
        Cut,
        new("restart a Redis empty", random => RestartAsync(random, keepData: false), Forgets: true),
        new("restart a Redis with its data", random => RestartAsync(random, keepData: true)),
        new("restart a Redis twice", random => RestartAsync(random, keepData: false, times: 2), Forgets: true),
        new("restart a Redis and cut", random => RestartAsync(random, keepData: false, during: Cut), Forgets: true),
    ];

    public static async Task<Store> StartAsync()
    {
        var options = new RedisServerOptions { Durable = true };
        var masters = await Task.WhenAll(Enumerable.Repeat(options, 3).Select(RedisServer.StartAsync));
        await Task.WhenAll(masters.Select(static master => master.AdmitAsync()));
        return new CatchingUpMasters(masters);
    }

    public override string[] Open() => PathsTo(masters);

    /// <summary>Restarts one master, and waits until it has caught up.</summary>
    /// <param name="during">A fault that begins at about the time of the copy.</param>
    private async Task RestartAsync(Random random, bool keepData, int times = 1, Harm? during = null)
    {
        var master = masters[random.Next(masters.Length)];
        for (var i = 0; i < times; i++)
        {
            await master.RestartAsync(keepData);
            await RealTime.PassAsync(random.Next(3000, 5000));
        }

        await (during?.DoAsync(random) ?? Task.CompletedTask);
        await Poll.UntilAsync(master.IsAdmittedAsync, $"{master.EndPoint} to catch up", Patience);
    }
}
