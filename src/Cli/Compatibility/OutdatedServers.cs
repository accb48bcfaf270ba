using LockActors.Monitoring;

namespace LockActors.Cli;

/// <summary>Interprets and explains the answers of servers that run an earlier release.</summary>
internal static class OutdatedServers
{
    public const string ContentionHint = "; contention needs a server of release 0.7 or later";

    public static string DescribeUnreachable(string member) =>
        $"{member} did not answer or runs an earlier release; its locks are not counted";

    public static string DescribeOutdated(string member) =>
        $"{member} runs release 0.7; its failures and the waits inside clients are not counted";

    /// <summary>Returns a cluster's kind of store. Such a server reports <c>none</c> when no silo answers.</summary>
    public static string StoreOf(LockCluster cluster) =>
        cluster.Store == "none" && !cluster.Members.Any(static member => member.Answered) ? "unknown" : cluster.Store;
}
