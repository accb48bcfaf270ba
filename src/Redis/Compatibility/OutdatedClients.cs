using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Detects that a release before 0.8 uses a master of a quorum. Such a client knows nothing of catching up.
/// </summary>
/// <remarks>It writes the key of the <see cref="MaxTtlRecord"/> without an expiry, whereas later releases give that a
/// distant one. <c>outdated-clients.lua</c> makes the same test.</remarks>
internal sealed class OutdatedClients(string keyPrefix)
{
    /// <summary>The reply with which <c>catch-up.lua</c> refuses a master that has such a client.</summary>
    public const string Reply = "outdated client";

    public const string WhyNoCatchUp =
        "a release before 0.8 uses it, and might count a vote from before the restart; upgrade all processes";

    private const long NoExpiry = -1;

    private readonly RedisKey _maxTtl = RedisKeys.MaxTtl(keyPrefix);

    /// <summary>The key that exists for some time after such a client has connected.</summary>
    public RedisKey Key { get; } = RedisKeys.OfQuorum(keyPrefix, "earlier");

    /// <summary>The uptime at which a restarted master has all leases of such a client, which writes to it only after
    /// <c>MaxTtl</c>, and renews every lease within another <c>MaxTtl</c>.</summary>
    public static TimeSpan CompleteAfter(TimeSpan maxTtl) => 2 * maxTtl;

    public static string WhyIncomplete(string master, TimeSpan maxTtl) =>
        $"a release before 0.8 uses {master}, which has all of its leases only at an uptime of "
        + OptionRanges.Show(CompleteAfter(maxTtl));

    public async Task<bool> HaveConnectedAsync(IConnectionMultiplexer connection) =>
        (await QuorumRecord.ReadAsync(connection, _maxTtl).ConfigureAwait(false) is not null
            && await connection.GetDatabase().KeyTimeToLiveAsync(_maxTtl, CommandFlags.DemandMaster)
                .ConfigureAwait(false) is null)
        || await QuorumRecord.ReadAsync(connection, Key).ConfigureAwait(false) is not null;

    /// <summary>Keeps the evidence of such a client, after this process has overwritten the record. It uses a script,
    /// because the client library may send <c>SETEX</c>, which an ACL may forbid.</summary>
    /// <param name="left">The <c>PTTL</c> that the record had.</param>
    public Task OnRecordReplacedAsync(IConnectionMultiplexer connection, long left, TimeSpan maxTtl) => left == NoExpiry
        ? ServerScripts.Exchange.RunAnewAsync(
            connection.GetDatabase(), [Key], [1, (long)CompleteAfter(maxTtl).TotalMilliseconds, RedisValue.Null])
        : Task.CompletedTask;
}
