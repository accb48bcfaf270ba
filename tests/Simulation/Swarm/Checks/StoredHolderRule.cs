using LockActors.Engine;

namespace LockActors.Simulation.Swarm;

/// <summary>Requires that the store alone protects each holder. A second holder needs a rival that asks the wrong
/// activation at the right moment, whereas this rule finds the state that would let one in.</summary>
internal sealed class StoredHolderRule(World world, History history)
{
    private TimeSpan Now => world.Simulator.Now;

    /// <summary>Says what the store lacks of a holder.</summary>
    /// <returns>Null if it lacks nothing.</returns>
    public string? FindGap(Claim claim)
    {
        var leases = Array.FindAll(world.Store.Leases, lease => Now + lease.Left >= claim.ValidUntil);
        var peers = history.Holders
            .Where(other => other.ValidUntil >= claim.ValidUntil && !other.ConflictsWith(claim))
            .DistinctBy(static other => other.Origin).ToList();
        if (!Array.Exists(leases, lease => Excludes(lease, claim)))
        {
            return "no lease that lasts as long";
        }

        if (leases.Sum(static lease => lease.Permits) is > 0 and var permits && permits < peers.Sum(PermitsOf))
        {
            return $"only {permits} permit(s)";
        }

        // Only the cluster's own lease has a journal.
        var needed = peers.Where(static other => other.Caller.Service is null).Sum(PermitsOf);
        return leases.Select(lease => CountRecorded(lease, claim.ValidUntil)).Min() is { } recorded && recorded < needed
            ? $"a journal with only {recorded} of {needed} holder(s) or permit(s)"
            : null;
    }

    /// <summary>A reader is also protected by an exclusive lease, which is then its own upgrade.</summary>
    private static bool Excludes(RestoredLease lease, Claim claim) => claim.Mode switch
    {
        LockMode.Exclusive => lease.Mode == LockMode.Exclusive,
        LockMode.Semaphore => lease.Mode == LockMode.Semaphore,
        LockMode.Upgradeable => lease.Mode != LockMode.Semaphore,
        _ => lease.Mode == LockMode.Shared,
    };

    /// <summary>The id of an upgradeable reader counts as two permits.</summary>
    private static int PermitsOf(Claim claim) => claim.Mode == LockMode.Upgradeable ? 2 : claim.Options.Permits;

    /// <summary>Counts the holds or the permits that a journal lists until some time.</summary>
    /// <returns>Null unless the journal claims to list all holders at that time.</returns>
    private int? CountRecorded(RestoredLease lease, TimeSpan until)
    {
        if (lease.Mode == LockMode.Exclusive)
        {
            return lease.ReentrancyScope.IsNone || lease.Journal is null || !lease.IsReentered
                ? null
                : ScopeJournal.Read(lease)?.Count(static hold => hold.Value != HoldState.Ended);
        }

        if (lease is not { MayHaveEnded: false, Journal: var (text, commit) })
        {
            return null;
        }

        var sinceWrite = lease.Journal.AgeAt(lease.Left) + until - Now;
        return commit.UnknownFor >= sinceWrite
            ? null
            : JournalFormat.ReadHolders(text)?.Where(record => record.Until >= commit.At + sinceWrite)
                .Sum(static record => record.Lease.Permits);
    }
}
