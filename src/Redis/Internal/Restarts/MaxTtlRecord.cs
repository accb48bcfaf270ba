using LockActors.Monitoring;
using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Records this instance's <c>MaxTtl</c> on the masters of a quorum, and warns once if the previous instance
/// had a different one. The instance with the smaller value would let a restarted master vote while longer leases are
/// still valid.</summary>
internal sealed class MaxTtlRecord(RedisLeaseOptions options, ReportedFindings findings)
{
    /// <summary>The TTL of the record, which tells it from that of the <see cref="OutdatedClients"/>.</summary>
    private static readonly TimeSpan Distant = TimeSpan.FromDays(3650);

    private readonly OutdatedClients _outdated = new(options.KeyPrefix);
    private bool _hasWarned;

    private long Own => (long)options.MaxTtl.TotalMilliseconds;

    public async Task CompareAsync(RedisMaster master, IConnectionMultiplexer connection)
    {
        var key = RedisKeys.MaxTtl(options.KeyPrefix);
        if (options.IsOfOperator)
        {
            Compare(master, await connection.GetDatabase().StringGetAsync(key).ConfigureAwait(false));
            return;
        }

        RedisValue[] values = [Own, (long)Distant.TotalMilliseconds, RedisValue.Null];
        var before = await master.Link.EvaluateAsync(connection, ServerScripts.Exchange, values, [key])
            .ConfigureAwait(false);
        Compare(master, (RedisValue)before[0]);
        await _outdated.OnRecordReplacedAsync(connection, (long)before[1], options.MaxTtl).ConfigureAwait(false);
    }

    private void Compare(RedisMaster master, RedisValue recorded)
    {
        if (!recorded.IsNull && recorded.TryParse(out long other) && other != Own
            && options.YoungMasters != YoungMasters.Allow && !Interlocked.Exchange(ref _hasWarned, true))
        {
            findings.Add(FindingSubjects.Quorum, StoreFindingLevel.Warning, log => log.MaxTtlDiffers(
                OptionRanges.Show(options.MaxTtl), OptionRanges.Show(TtlConverter.In(other)), master.Name));
        }
    }
}
