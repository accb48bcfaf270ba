namespace LockActors.Redis;

/// <summary>One run of a quorum's master, from its start to its next restart.</summary>
/// <param name="Id">The run id, or for a Redis Cluster those of all its shards. Empty if a server reports none.</param>
/// <param name="IsCluster">Whether the master is a Redis Cluster.</param>
/// <param name="FirstSeen">When this process first saw the run, on the monotonic clock.</param>
/// <param name="FollowsAnother">Whether this process has seen an earlier run.</param>
internal sealed record MasterRun(string Id, bool IsCluster, TimeSpan FirstSeen, bool FollowsAnother)
{
    /// <summary>Whether the master is one server that can be asked whether this run continues.</summary>
    public bool IsVerifiable => Id.Length > 0 && !IsCluster;

    /// <summary>The uptime that the run certainly had when it took another one's place; zero after a restart.</summary>
    public TimeSpan UptimeAsSpare { get; private init; }

    /// <summary>The run that a report describes, which may be the last known one.</summary>
    /// <param name="age">For how long the run has been a master of the quorum.</param>
    public static MasterRun Of(VoterReport report, MasterRun? last, TimeSpan age, TimeSpan now)
    {
        string[] ids = [.. report.Servers.Select(static server => server.Info.RunId).Order(StringComparer.Ordinal)];
        var id = ids.Contains("") ? "" : string.Join(' ', ids);
        var info = report.Servers[0].Info;

        // Other processes may date the replacement a little earlier.
        var asSpare = info.Uptime - age - (2 * LineupRecorder.Tolerance);
        return id == last?.Id ? last : new(id, info.IsClusterNode, now, last is not null)
        {
            UptimeAsSpare = asSpare > TimeSpan.Zero ? asSpare : TimeSpan.Zero,
        };
    }
}
