using LockActors.Client;
using LockActors.Engine;

namespace LockActors.Simulation.Unrouted;

/// <summary>Checks that the callers of an episode have left nothing behind, a confirmation window after the last call
/// has run.</summary>
internal sealed class FreeLockChecker(UnroutedSimulation run)
{
    private static readonly TimeSpan Slack = TimeSpan.FromMilliseconds(750);

    public async Task CheckAsync()
    {
        if (run.Workload.RemainingReaders.Count > 0)
        {
            await UntilQuietAsync();
            await CheckReadersAreAdmittedAsync();
            await run.Workload.ReleaseRemainingReadersAsync();
        }

        await UntilQuietAsync();
        if (run.Store.Lease is { } lease)
        {
            await ReportLeaseAsync(lease);
        }

        // A probe refreshes an activation's memory, so some episodes leave that stale for the next one.
        else if (run.Simulator.Chance(0.5) && await FindRefusingSiloAsync(LockMode.Exclusive) is { } silo)
        {
            run.Findings.Add(FindingKind.FreeLockRefused, $"the {silo} refused a free lock");
        }
    }

    private async Task UntilQuietAsync() => Assert.True(
        await run.UntilAsync(() => run.Network.QuietFor >= run.Limits.ConfirmWindow + Slack, TimeSpan.FromMinutes(2)),
        "calls continue after all callers have finished");

    private async Task CheckReadersAreAdmittedAsync()
    {
        if (await FindRefusingSiloAsync(LockMode.Shared) is not { } silo)
        {
            return;
        }

        // As without a standby, a cancellation can cross an upgrade that is being written.
        var lease = run.Store.Lease;
        if (lease is { Lease.IsOfGroup: false }
            && run.Store.LastUpgradeAt < run.Holds.LastAbandonedUpgradeAt + run.Limits.ConfirmWindow)
        {
            return;
        }

        var text = $"the {silo} refused a reader although only readers remain; {Describe(lease)}";
        await run.DelayAsync(run.Limits.LivenessWindow);
        if (await FindRefusingSiloAsync(LockMode.Shared) is not null)
        {
            run.Findings.Add(lease is null ? FindingKind.FreeLockRefused : KindOf(lease), text);
        }
    }

    /// <summary>Each abandoned waiter may be granted the lock for a confirmation window, until the liveness window
    /// removes the rest.</summary>
    private async Task ReportLeaseAsync(RestoredLease lease)
    {
        var text = $"{run.Network.QuietFor.TotalSeconds:0.0} s after the last call, {Describe(lease)}";
        run.Trail?.Add($"the lock should be free: {text}");
        if (!await run.UntilAsync(() => run.Store.Lease is null, run.Limits.LivenessWindow))
        {
            run.Findings.Add(KindOf(lease), text);
        }
    }

    private FindingKind KindOf(RestoredLease lease) =>
        lease.Lease.IsOfGroup ? FindingKind.BlockedBySharedLease
        : !run.Holds.WasReceived(lease.Token)
            ? run.Calls.IsUpgradeable(lease.Request) ? FindingKind.BlockedByUpgrade : FindingKind.BlockedByLateGrant
        : lease.ReentrancyScope.IsNone ? FindingKind.BlockedAfterRelease
        : FindingKind.BlockedByScope;

    private static string Describe(RestoredLease? lease) => lease is null
        ? "the store has no lease"
        : $"the store has {(lease.Lease.IsOfGroup ? "a shared lease" : $"a lease of {lease.Holder}")} "
            + $"with token {lease.Token.Value} for {lease.Left.TotalSeconds:0.0} s more";

    /// <summary>Makes a try-acquire at each activation, and releases it there.</summary>
    private async Task<UnroutedSilo?> FindRefusingSiloAsync(LockMode mode)
    {
        UnroutedSilo[] silos = run.Settings.HasStandby ? [run.Grain, run.Standby] : [run.Grain];
        run.Simulator.Random.Shuffle(silos);
        foreach (var silo in silos)
        {
            var probe = new Caller(run, "probe", only: silo);
            if (await probe.TryAcquireAsync(new AcquireOptions { Mode = mode, Wait = TimeSpan.Zero }) is not { } hold)
            {
                return silo;
            }

            await probe.ReleaseAsync(hold);
            await run.DelayAsync(Slack);
        }

        return null;
    }
}
