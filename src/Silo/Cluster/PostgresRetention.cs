using Npgsql;

namespace LockActors.Silo.Cluster;

/// <summary>Deletes rows that have not been written for a long time, once a minute and in batches.</summary>
/// <remarks>A row's age comes from the database's clock, which may jump. So a row with a lease is deleted only after
/// this silo has seen the same version of it for the whole retention, and for twice the lease's TTL. Servers on one
/// database may have different retentions, so each records its own there, and the longest applies.</remarks>
/// <param name="retention">How long a row is retained after its last write; longer than any lease.</param>
internal sealed class PostgresRetention(
    PostgresConnections connections, TimeSpan retention, TimeProvider time, ILogger<PostgresRetention> log)
    : BackgroundService
{
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    /// <summary>Writes a row that belongs to no service, and whose version is the retention in seconds.</summary>
    private const string RecordRetention =
        """
        INSERT INTO lease (service, kind, lock, version) VALUES ('', 'retention', CAST(@seconds AS text), @seconds)
        ON CONFLICT (service, kind, lock) DO UPDATE SET modified = now()
        """;

    /// <summary>The query for the longest retention that any server has recorded. A retention record is renewed at each
    /// sweep, and applies until its server's last rows may be deleted.</summary>
    private const string FindLongestRetention =
        """
        SELECT coalesce(max(version), 0) FROM lease
        WHERE service = '' AND kind = 'retention' AND modified > now() - (version + 120) * interval '1 second'
        """;

    /// <summary>The condition for the rows of LockActors. An application's grain storage also writes to the table if it
    /// reads its statements from the same schema.</summary>
    private const string IsOwnRow =
        "(kind = 'lockactors' OR kind ~ '^lockactors[.][0-9a-f]{16}$' OR (service = '' AND kind = 'retention'))";

    private const string DeleteFree =
        $"""
        DELETE FROM lease WHERE ctid = ANY (ARRAY(
            SELECT ctid FROM lease
            WHERE modified < now() - @retention AND position('"Lease":'::bytea IN coalesce(payload, '')) = 0
                AND {IsOwnRow}
            LIMIT @batch FOR UPDATE SKIP LOCKED))
        """;

    /// <summary>The query for rows that may be due for deletion. It returns the oldest first, so that each sweep sees
    /// the same rows until they are deleted.</summary>
    private const string FindLeases =
        $$"""
        SELECT service, kind, lock, version,
            coalesce(CAST(substring(encode(payload, 'escape') FROM '"TtlMs":([0-9]{1,12})') AS bigint), 0)
        FROM lease
        WHERE modified < now() - @retention AND position('"Lease":'::bytea IN payload) > 0 AND {{IsOwnRow}}
        ORDER BY modified, service, kind, lock LIMIT @batch
        """;

    private const string DeleteLease =
        "DELETE FROM lease WHERE service = @service AND kind = @kind AND lock = @lock AND version = @version";

    private Dictionary<Row, TimeSpan> _leases = [];

    /// <summary>The maximum number of rows for one statement.</summary>
    internal int Batch { get; init; } = 10_000;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Pause, time);
        await LogFailureAsync(RecordAsync(stoppingToken));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            await LogFailureAsync(SweepAsync(stoppingToken));
        }
    }

    /// <summary>Records this server's retention, so that other servers keep rows for as long.</summary>
    /// <returns>The longest retention of all servers.</returns>
    private async Task<TimeSpan> RecordAsync(CancellationToken cancellationToken)
    {
        await using var connection = (NpgsqlConnection)await connections.OpenConnectionAsync(cancellationToken);
        await using var record = new NpgsqlCommand(RecordRetention, connection);
        record.Parameters.AddWithValue("seconds", (int)Math.Ceiling(retention.TotalSeconds));
        await record.ExecuteNonQueryAsync(cancellationToken);
        await using var find = new NpgsqlCommand(FindLongestRetention, connection);
        var longest = TimeSpan.FromSeconds((int)(await find.ExecuteScalarAsync(cancellationToken))!);
        return longest > retention ? longest : retention;
    }

    /// <summary>Returns how many rows it deleted.</summary>
    internal async Task<int> SweepAsync(CancellationToken cancellationToken)
    {
        var longest = await RecordAsync(cancellationToken);
        await using var connection = (NpgsqlConnection)await connections.OpenConnectionAsync(cancellationToken);
        var deleted = await SweepLeasesAsync(connection, longest, cancellationToken);
        int now;
        do
        {
            await using var command = Old(DeleteFree, longest, connection);
            now = await command.ExecuteNonQueryAsync(cancellationToken);
            deleted += now;
        }
        while (now == Batch);

        return deleted;
    }

    private async Task LogFailureAsync(Task work)
    {
        try
        {
            await work;
        }
        catch (Exception error) when (error is NpgsqlException or TimeoutException)
        {
            log.RetentionFailed(error.Message);
        }
    }

    private async Task<int> SweepLeasesAsync(
        NpgsqlConnection connection, TimeSpan longest, CancellationToken cancellationToken)
    {
        var now = time.Monotonic();
        var found = new Dictionary<Row, TimeSpan>();
        await using (var command = Old(FindLeases, longest, connection))
        {
            await using var reader = await command.ExecuteReaderAsync(cancellationToken);
            while (await reader.ReadAsync(cancellationToken))
            {
                var row = new Row(
                    reader.GetString(0),
                    reader.GetString(1),
                    reader.GetString(2),
                    reader.GetInt32(3),
                    TimeSpan.FromMilliseconds(reader.GetInt64(4)));
                found[row] = _leases.GetValueOrDefault(row, now);
            }
        }

        _leases = found;
        var deleted = 0;
        foreach (var (row, _) in found.Where(entry => entry.Key.IsOver(now - entry.Value, longest)))
        {
            await using var command = new NpgsqlCommand(DeleteLease, connection);
            command.Parameters.AddWithValue("service", row.Service);
            command.Parameters.AddWithValue("kind", row.Kind);
            command.Parameters.AddWithValue("lock", row.Lock);
            command.Parameters.AddWithValue("version", row.Version);
            deleted += await command.ExecuteNonQueryAsync(cancellationToken);
        }

        return deleted;
    }

    private NpgsqlCommand Old(string sql, TimeSpan longest, NpgsqlConnection connection)
    {
        var command = new NpgsqlCommand(sql, connection);
        command.Parameters.AddWithValue("retention", longest);
        command.Parameters.AddWithValue("batch", Batch);
        return command;
    }

    private readonly record struct Row(string Service, string Kind, string Lock, int Version, TimeSpan Ttl)
    {
        /// <summary>Whether the row may be deleted. A server may have recorded no retention, so the lease's own TTL is
        /// checked as well.</summary>
        public bool IsOver(TimeSpan unchangedFor, TimeSpan retention) =>
            unchangedFor >= retention && unchangedFor >= 2 * Ttl;
    }
}
