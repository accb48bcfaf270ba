using LockActors.Monitoring;
using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Records this instance's <c>MaxTtl</c> on the masters of a quorum, and warns once if the previous instance
/// had a different one. The instance with the smaller value would let a restarted master vote while longer leases are
/// still valid.</summary>
/// <remarks>Releases before 0.8 write the key without an expiry, and later ones with a distant one. That is how an
/// earlier release is recognized.</remarks>
internal sealed class MaxTtlRecord(RedisLeaseOptions options, ReportedFindings findings)
{
    private static readonly TimeSpan Distant = TimeSpan.FromDays(3650);

    private readonly QuorumRecord _record = new(options.KeyPrefix);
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
        if ((long)before[1] == -1)
        {
            await _record.NoteEarlierReleaseAsync(connection, 2 * options.MaxTtl).ConfigureAwait(false);
        }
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
