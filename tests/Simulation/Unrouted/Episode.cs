namespace LockActors.Simulation.Unrouted;

/// <summary>A few callers use the lock during one pause of a silo. Then the lock must become free.</summary>
internal sealed class Episode(UnroutedSimulation run)
{
    private Simulator Simulator => run.Simulator;

    public async Task RunAsync()
    {
        var callers = run.Workload.RunAsync();
        await Task.WhenAll(callers, InjectFaultAsync(callers), ReturnKeyAsync(), RevokeAsync());
        if (run.Settings.IsRouterLike)
        {
            await new FreeLockChecker(run).CheckAsync();
        }
        else
        {
            await run.Workload.ReleaseRemainingReadersAsync();
        }

        // A lease that was left behind would refuse all callers of the next episode.
        await run.UntilAsync(() => run.Store.Lease is null, 2 * run.Settings.Ttl);
    }

    private async Task InjectFaultAsync(Task callers)
    {
        var losesData = run.Settings.LosesData && Simulator.Chance(0.7);
        var silo = run.Settings.LosesData || Simulator.Chance(0.8) ? run.Grain : run.Standby;
        var duration = Simulator.Chance(0.25) ? SiloPauses.LongPause : Simulator.Between(1, 3);
        await run.DelayUpToAsync(3);
        if (losesData && await run.UntilAsync(MayLoseData, TimeSpan.FromSeconds(3)))
        {
            await LoseDataAsync();
        }
        else if (Simulator.Chance(0.4))
        {
            run.Pauses.PauseAtNextWrite(silo.Node, duration);
            await callers;
            run.Pauses.CancelPauseAtWrite();
        }
        else
        {
            run.Pauses.Pause(silo.Node, duration);
        }

        await run.UntilAsync(() => !silo.Node.IsFrozen, 2 * SiloPauses.LongPause);
        if (Simulator.Chance(0.7))
        {
            await run.DelayUpToAsync(1);
            await GuardedStandby.ReturnKeyAsync(run);
        }
    }

    private bool MayLoseData() =>
        run.Holds.Valid.Any() && run.Store.IsLastWriter(run.Grain.Node) && !run.Guard.MayLackLeases;

    /// <summary>The store is down from the start of the pause, so the standby cannot write a lease that only it knows.
    /// The grain's silo may resume before or after the end of the grace period.</summary>
    private async Task LoseDataAsync()
    {
        var downtime = Simulator.Between(0, 2);
        run.Pauses.Pause(run.Grain.Node, downtime + Simulator.Between(2, 7));
        run.Store.Stop();
        Simulator.After(downtime, run.Store.RestartEmpty);
        await run.DelayUpToAsync(downtime.TotalSeconds);
        await run.Workload.RunRivalAsync();
    }

    private async Task ReturnKeyAsync()
    {
        if (Simulator.Chance(0.3))
        {
            await run.DelayUpToAsync(8);
            await GuardedStandby.ReturnKeyAsync(run);
        }
    }

    private async Task RevokeAsync()
    {
        if (!run.Settings.Revokes)
        {
            return;
        }

        await run.DelayUpToAsync(5);
        if (run.Holds.Valid.FirstOrDefault() is { } hold)
        {
            await new Caller(run, "operator").RevokeAsync(hold);
        }
    }
}
