using LockActors.Engine;

namespace LockActors.Simulation.Swarm;

/// <summary>Promise 5: no caller gets the lock before an earlier waiter with which it conflicts. Upgrades and
/// re-entries pass the queue.</summary>
internal sealed class OrderRule(World world, History history)
{
    public void Check()
    {
        var acquires = history.Claims.Where(static claim => claim.WasGranted && claim.Origin == claim);
        foreach (var grant in acquires.Where(claim => !IsReentry(claim)))
        {
            foreach (var waiter in history.Claims.Where(waiter => WasPassed(waiter, grant)))
            {
                world.Report.AddUnlessExcused(
                    ExcuseOf(waiter, grant), Rule.Order, $"{grant} has passed {waiter}", grant.AnsweredAt);
            }
        }
    }

    private bool WasPassed(Claim waiter, Claim grant) =>
        waiter.Saved is null && waiter.ConflictsWith(grant) && waiter.AskedAt + History.Lag < grant.AskedAt
        && grant.AnsweredAt + History.Lag < TimeMath.Earlier(waiter.AnsweredAt, waiter.AskedAt + waiter.Options.Wait)
        && !WasReaderRevoked(waiter, before: grant.AnsweredAt);

    /// <summary>An upgrade leaves the queue with its reader, although its caller learns that only at its next poll.
    /// </summary>
    private bool WasReaderRevoked(Claim waiter, TimeSpan before) =>
        waiter is { Reader: { } reader, WasGranted: false } && history.Revokes.Exists(revoke =>
            revoke.HasSucceeded && (revoke.Token ?? reader.Token) == reader.Token
            && reader.AskedAt < revoke.AnsweredAt && revoke.AskedAt < before);

    private bool IsReentry(Claim grant) => history.Claims.Exists(other => other != grant && other.HasHolderOf(grant)
        && other.WasGranted && other.AskedAt < grant.AnsweredAt
        && (other.Token == grant.Token || grant.AskedAt <= MayBeReenteredUntil(other)));

    /// <summary>A saved lock stays held after its handle has detached.</summary>
    private static TimeSpan MayBeReenteredUntil(Claim hold) => hold.State == ClaimState.Detached
        ? hold.ValidUntil
        : TimeMath.Later(hold.DoneAt, hold.AnsweredAt + hold.Ttl);

    private Excuse? ExcuseOf(Claim waiter, Claim grant) =>
        world.Faults.During(waiter.AskedAt - Outages.FailoverTime, grant.AnsweredAt) is not [] ? Excuse.OrderInFault
        : waiter.Caller.Service != grant.Caller.Service ? Excuse.OrderWithoutServer
        : WaitsLocally(waiter) || WaitsLocally(grant) ? Excuse.Handoff
        : null;

    /// <summary>Whether another caller of its process may have stood in the queue for it.</summary>
    private bool WaitsLocally(Claim claim) => world.Settings.Has(Switch.Handoffs) && history.Claims.Exists(other =>
        other != claim && other.Caller.Node == claim.Caller.Node
        && other.AskedAt <= claim.AskedAt && claim.AskedAt <= other.DoneAt);
}
