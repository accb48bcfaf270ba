using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>The keys on each master of a quorum in which the processes of one key prefix record its restarts. To a
/// Redis user who may not read them, they are missing.</summary>
internal sealed class QuorumRecord(string keyPrefix)
{
    /// <summary>The <see cref="MasterRun.Id"/> of the run that may vote before its uptime reaches <c>MaxTtl</c>.
    /// </summary>
    private readonly RedisKey _admitted = RedisKeys.OfQuorum(keyPrefix, "admitted");

    /// <summary>The process that is copying leases to the master. It expires if that process dies.</summary>
    private readonly RedisKey _copier = RedisKeys.OfQuorum(keyPrefix, "copier");

    /// <summary>Exists while a lock of the master may have a placeholder.</summary>
    private readonly RedisKey _blocked = RedisKeys.OfQuorum(keyPrefix, "blocked");

    private readonly RedisKey _maxTtl = RedisKeys.MaxTtl(keyPrefix);

    /// <summary>The command that declares the quorum new for this key prefix.</summary>
    public string InitCommand => $"lockctl init --key-prefix '{keyPrefix}'";

    public RedisKey AdmittedKey => _admitted;

    public OutdatedClients Outdated { get; } = new(keyPrefix);

    /// <summary>The keys in the order of <c>catch-up.lua</c>.</summary>
    public RedisKey[] Keys => [_admitted, _copier, _blocked, Outdated.Key, _maxTtl];

    /// <summary>Reads the id of the run that was admitted last; null if there is none.</summary>
    public Task<string?> ReadAdmittedAsync(IConnectionMultiplexer connection) => ReadAsync(connection, _admitted);

    public async Task<bool> IsAdmittedAsync(IConnectionMultiplexer connection, string? runId) =>
        !string.IsNullOrEmpty(runId) && await ReadAdmittedAsync(connection).ConfigureAwait(false) == runId;

    public Task<bool> AdmitAsync(IConnectionMultiplexer connection, MasterRun run) =>
        connection.GetDatabase().StringSetAsync(_admitted, run.Id);

    public async Task<bool> IsCatchingUpAsync(IConnectionMultiplexer connection) =>
        await ReadAsync(connection, _copier).ConfigureAwait(false) is not null;

    public async Task<bool> HasPlaceholdersAsync(IConnectionMultiplexer connection) =>
        await ReadAsync(connection, _blocked).ConfigureAwait(false) is not null;

    public static async Task<string?> ReadAsync(IConnectionMultiplexer connection, RedisKey key)
    {
        try
        {
            return await connection.GetDatabase().StringGetAsync(key, CommandFlags.DemandMaster).ConfigureAwait(false);
        }
        catch (RedisServerException error) when (RedisErrorParser.IsForbidden(error))
        {
            return null;
        }
    }
}
