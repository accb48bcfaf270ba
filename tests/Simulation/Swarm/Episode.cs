using LockActors.Actors;
using LockActors.Client;
using LockActors.TestKit;

namespace LockActors.Simulation.Swarm;

/// <summary>A few flows of work use the lock while faults strike. When all of that is over, the lock must be free.
/// </summary>
internal sealed class Episode(World world, int number)
{
    private const int CrowdSize = 6;

    private static readonly TimeSpan MessageFaultsLast = TimeSpan.FromSeconds(10);

    private readonly Random _random = world.Settings.RandomOf($"episode {number}");
    private readonly FaultWindow _window =
        FaultWindow.Draw(world.Settings.RandomOf($"window {number}"), world.Simulator.Now);

    public async Task RunAsync()
    {
        world.MessageFaults.Until = world.Simulator.Now + MessageFaultsLast;
        var flows = Enumerable.Range(0, _random.Next(3, 8)).Select(RunFlowAsync)
            .Concat(Enumerable.Range(0, world.Settings.Has(Switch.Crowds) ? CrowdSize : 0).Select(JoinCrowdAsync))
            .ToList();
        await Task.WhenAll([.. flows, world.FaultInjector.RunAsync(number, _window), RevokeAsync(), BurstAsync()]);
        await world.DelayUntilAsync(() => world.Checker.SettlesAt);

        // A probe refreshes the memory of an activation, so some episodes leave that stale for the next one.
        if ((world.Store.Lease is not null || _random.Chance(0.6)) && !await ProbeAsync())
        {
            await world.DelayUntilAsync(() => world.Checker.LeasesExpireAt);
            await ProbeAsync();
        }

        if (world.Settings.Has(Switch.LongIdleTimes) && _random.Chance(0.5))
        {
            await IdleAsync();
        }
    }

    private async Task RunFlowAsync(int flow)
    {
        var random = world.Settings.RandomOf($"flow {number}.{flow}");
        var start = flow == 0 ? world.Simulator.Now + random.Between(0, 1)
            : random.Chance(0.6) ? _window.DrawMoment(random)
            : world.Simulator.Now + random.Between(0, 14);
        await world.DelayUntilAsync(() => start);
        await new Flow(world, random, _window).RunAsync();
    }

    private async Task JoinCrowdAsync(int member)
    {
        var random = world.Settings.RandomOf($"crowd {number}.{member}");
        var start = _window.Start - random.Between(0, 1);
        await world.DelayUntilAsync(() => start);
        await new Flow(world, random, _window) { Crowd = world.Settings.RandomOf($"crowd {number}") }.RunAsync();
    }

    private Task BurstAsync() => world.Settings.Has(Switch.HotReaders)
        ? new ReaderBurst(world, world.Settings.RandomOf($"burst {number}"), _window).RunAsync()
        : Task.CompletedTask;

    private async Task RevokeAsync()
    {
        var random = world.Settings.RandomOf($"revoke {number}");
        if (world.Settings.Has(Switch.Revokes) && random.Chance(0.7))
        {
            var moment = random.Chance(0.6) ? _window.DrawMoment(random) : world.Simulator.Now + random.Between(0, 12);
            await world.DelayUntilAsync(() => moment);
            if (random.OneOf(world.Checker.Holders) is { } holder && world.Callers.Choose(random) is { } caller)
            {
                await caller.RevokeAsync(random.Chance(0.7) ? holder.Token : null);
            }
        }
    }

    private async Task<bool> ProbeAsync()
    {
        var options = new AcquireOptions { Wait = TimeSpan.Zero, Ttl = TimeSpan.FromSeconds(10) };
        if (world.Callers.Choose(_random) is not { } caller || await caller.TryAcquireAsync(options) is not { } held)
        {
            return false;
        }

        await held.ReleaseAsync();
        return true;
    }

    private async Task IdleAsync()
    {
        await world.DelayUntilAsync(() => world.Checker.LeasesExpireAt);
        await world.DelayAsync(3 * LockActor.Memory);
        foreach (var silo in world.Cluster.Running.Where(static silo => silo.HostsLocks))
        {
            if (world.Store.Lease is null && silo.Actors.Find(Some.Key) is not null)
            {
                world.Report.Add(Rule.IdleActorsEnd, $"{silo} still has an actor of the free lock");
            }
        }
    }
}
