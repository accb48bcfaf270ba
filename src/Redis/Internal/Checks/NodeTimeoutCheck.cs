using LockActors.Monitoring;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Reports a <see cref="RedisLeaseOptions.NodeTimeout"/> that is set below a master's round-trip time.
/// </summary>
internal static class NodeTimeoutCheck
{
    /// <summary>All of these must be slow, so that one pause of the process causes no finding.</summary>
    private const int Pings = 5;

    public static async Task RunAsync(RedisMaster master, IDatabase database, TimeSpan nodeTimeout)
    {
        for (var i = 0; i < Pings; i++)
        {
            if (await database.PingAsync().ConfigureAwait(false) < nodeTimeout)
            {
                master.Check.Reported.Clear(FindingSubjects.Latency);
                return;
            }
        }

        master.Check.Reported.Add(
            FindingSubjects.Latency,
            StoreFindingLevel.Warning,
            log => log.NodeTimeoutTooShort(master.Name, OptionRanges.Show(nodeTimeout)));
    }
}
