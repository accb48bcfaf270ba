using LockActors.Actors;
using LockActors.Contracts;
using LockActors.Engine;
using LockActors.Grains;
using LockActors.Simulation.Standby;
using LockActors.TestKit;

namespace LockActors.Simulation.Unrouted;

/// <summary>A standby that refuses calls after a data loss and returns its key, as <see cref="LockStandbyGrain"/> and
/// <see cref="StandbyActors"/> do. It relays no releases to the grain.</summary>
internal sealed class GuardedStandby(UnroutedSilo silo, DataLossGuardModel guard)
    : LockGrainBase(StandbyContext.On(silo), silo.Services), IActorActivation
{
    public bool IsStandby => true;

    public bool MayGrant => !guard.MayLackLeases;

    protected override LockActor Actor
    {
        get
        {
            var actor = Silo.Table.Get(Key);
            actor.AttachIfUnattached(this);
            return actor;
        }
    }

    /// <summary>Ends the standby's actor, and lets the grain claim its lease. A later call creates the next actor.
    /// </summary>
    public static async Task ReturnKeyAsync(UnroutedSimulation run)
    {
        var (node, table) = (run.Standby.Node, run.Standby.Services.Table);
        if (node.IsFrozen || run.Grain.Node.IsFrozen
            || table.Find(Some.Key) is not { } actor || !actor.TryStopGranting())
        {
            return;
        }

        run.Trail?.Add("standby RETURNS the key");
        run.Standby.StoppedUntil = TimeSpan.MaxValue;
        var left = await table.LeaveAsync(actor, CancellationToken.None);
        run.Standby.StoppedUntil = run.Simulator.Now;
        if (!actor.Read(static machine => machine.HasUnclaimedLease) && ConfirmedHolderOf(left) is { } holder)
        {
            var grain = run.Calls.ReferenceFor(node, run.Grain);
            Task confirming = ConfirmEncoding.SendAsync(grain, holder, hold: default).AsTask();
            await confirming.ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    public async Task<object?> ServeAsync(Reference.Call call)
    {
        RequireServing();
        var result = await call.OnAsync(this);
        RequireServing();
        return result;
    }

    public void Push(in Answer answer) => ObserverNotifier.Push(answer, Key, Silo.Time);

    public void OnRetired()
    {
    }

    private static LeaseId? ConfirmedHolderOf(LeftKey? left) =>
        left is { Lease.Lease.IsOfGroup: false, ConfirmWithin: null }
            ? left.Lease.Lease
            : left?.Readers.FirstOrDefault(static one => one is { ConfirmWithin: null, IsDone: false })?.Lease;

    private void RequireServing()
    {
        if (guard.MayLackLeases)
        {
            throw new SiloUnavailableException("The silo cannot serve as a standby now.");
        }
    }
}
