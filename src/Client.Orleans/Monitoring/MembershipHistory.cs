using Orleans.Configuration;

namespace LockActors.Client.Orleans;

/// <summary>When the silos of the membership table were running, and which dead ones have been replaced.</summary>
internal sealed class MembershipHistory(MembershipEntry[] rows, ClusterMembershipOptions options)
{
    /// <summary>How long a rollout may run a successor beside the silo that it replaces.</summary>
    private static readonly TimeSpan LongestOverlap = TimeSpan.FromMinutes(5);

    /// <summary>Whether a silo shut down gracefully, and so declared itself dead.</summary>
    public static bool HasShutDown(MembershipEntry silo) =>
        silo is { Status: SiloStatus.Dead, SuspectTimes: [.., var last] } && last.Item1.Equals(silo.SiloAddress);

    /// <summary>When a silo that has left was last seen or suspected.</summary>
    public static DateTimeOffset LeftAt(MembershipEntry silo) =>
        new(VotesAgainst(silo).Append(silo.IAmAliveTime).Max().Ticks, TimeSpan.Zero);

    /// <summary>Whether an active silo has restored the size that the cluster had with a dead one. Names do not show
    /// that, because Kubernetes gives each pod a new one.</summary>
    public bool IsReplaced(MembershipEntry dead)
    {
        var ended = EndOf(dead);

        // The silos that joined just after the dead one are its peers, not its successors.
        var mayBeOfRollout = ended - dead.StartTime >= 2 * LongestOverlap;
        return HasSuccessor(dead, since: ended) || (mayBeOfRollout && HasSuccessor(dead, ended - LongestOverlap));
    }

    private static IEnumerable<DateTime> VotesAgainst(MembershipEntry silo) =>
        (silo.SuspectTimes ?? []).Select(static vote => vote.Item2);

    private bool HasSuccessor(MembershipEntry dead, DateTime since)
    {
        var ended = EndOf(dead);

        // Of silos that ended together, each needs a successor of its own.
        var size = RunningAt(since)
            .Count(silo => EndOf(silo) != ended || silo.SiloAddress.CompareTo(dead.SiloAddress) >= 0);
        return rows.Any(silo => silo.Status == SiloStatus.Active && silo.StartTime > since
            && RunningAt(silo.StartTime > ended ? silo.StartTime : ended.AddTicks(1)).Count() >= size);
    }

    private IEnumerable<MembershipEntry> RunningAt(DateTime time) =>
        rows.Where(silo => silo.StartTime <= time && time <= EndOf(silo));

    /// <summary>Estimates when a silo ended: before its next heartbeat was due, and before the probes that it missed.
    /// A successor may start before the first vote.</summary>
    private DateTime EndOf(MembershipEntry silo)
    {
        if (silo.Status != SiloStatus.Dead)
        {
            return DateTime.MaxValue;
        }

        var seen = silo.IAmAliveTime > silo.StartTime ? silo.IAmAliveTime : silo.StartTime;
        var untilVote = VotesAgainst(silo).DefaultIfEmpty(seen).Min() - seen;
        var untilProbes = untilVote - (options.ProbeTimeout * (options.NumMissedProbesLimit + 1));
        return seen.AddTicks(Math.Clamp(untilProbes.Ticks, 0, options.IAmAliveTablePublishTimeout.Ticks));
    }
}
