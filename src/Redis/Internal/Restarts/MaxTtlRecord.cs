using LockActors.Monitoring;
using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Records this instance's <c>MaxTtl</c> on the masters of a quorum, and warns once if the previous instance
/// had a different one. The instance with the smaller value would let a restarted master vote while longer leases are
/// still valid.</summary>
internal sealed class MaxTtlRecord(RedisLeaseOptions options, ReportedFindings findings)
{
    private bool _hasWarned;

    public async Task CompareAsync(RedisMaster master, IConnectionMultiplexer connection)
    {
        var own = (long)options.MaxTtl.TotalMilliseconds;
        var reply = await master.Link.EvaluateAsync(
                connection, ServerScripts.Exchange, [own, RedisValue.Null], [RedisKeys.MaxTtl(options.KeyPrefix)])
            .ConfigureAwait(false);
        if (((RedisValue)reply).TryParse(out long other) && other != own && options.YoungMasters == YoungMasters.Exclude
            && !Interlocked.Exchange(ref _hasWarned, true))
        {
            findings.Add(FindingSubjects.Quorum, StoreFindingLevel.Warning, log => log.MaxTtlDiffers(
                OptionRanges.Show(options.MaxTtl), OptionRanges.Show(TtlConverter.In(other)), master.Name));
        }
    }
}
