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

    /// <summary>The run that a report describes, which may be the last known one.</summary>
    public static MasterRun Of(VoterReport report, MasterRun? last, TimeSpan now)
    {
        string[] ids = [.. report.Servers.Select(static server => server.Info.RunId).Order(StringComparer.Ordinal)];
        var id = ids.Contains("") ? "" : string.Join(' ', ids);
        return id == last?.Id ? last : new(id, report.Servers[0].Info.IsClusterNode, now, last is not null);
    }
}
