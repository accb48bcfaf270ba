using Npgsql;

namespace LockActors.Silo.Cluster;

/// <summary>Deletes rows that were not written for long: once a minute, in batches.</summary>
/// <remarks>How old a row is only the database's clock tells, which may step. So a row with a lease goes only when this
/// silo has seen the same version of it for as long.</remarks>
/// <param name="connections">Where.</param>
/// <param name="retention">How long a row stays after its last write: longer than any lease lasts.</param>
/// <param name="time">The clocks.</param>
/// <param name="log">Where failures are logged.</param>
internal sealed class PostgresRetention(
    PostgresConnections connections, TimeSpan retention, TimeProvider time, ILogger<PostgresRetention> log)
    : BackgroundService
{
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    private const string DeleteFree =
        """
        DELETE FROM lease WHERE ctid = ANY (ARRAY(
            SELECT ctid FROM lease
            WHERE modified < now() - @retention AND position('"Lease":'::bytea IN coalesce(payload, '')) = 0
            LIMIT @batch FOR UPDATE SKIP LOCKED))
        """;

    /// <summary>The oldest first, so that each sweep sees the same ones until they go.</summary>
    private const string FindLeases =
        """
        SELECT service, kind, lock, version FROM lease
        WHERE modified < now() - @retention AND position('"Lease":'::bytea IN payload) > 0
        ORDER BY modified, service, kind, lock LIMIT @batch
        """;

    private const string DeleteLease =
        "DELETE FROM lease WHERE service = @service AND kind = @kind AND lock = @lock AND version = @version";

    private Dictionary<Row, TimeSpan> _leases = [];

    /// <summary>How many rows one statement takes.</summary>
    internal int Batch { get; init; } = 10_000;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Pause, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await SweepAsync(stoppingToken);
            }
            catch (Exception error) when (error is NpgsqlException or TimeoutException)
            {
                log.RetentionFailed(error.Message);
            }
        }
    }

    /// <summary>Returns how many rows it deleted.</summary>
    internal async Task<int> SweepAsync(CancellationToken cancellationToken)
    {
        await using var connection = (NpgsqlConnection)await connections.OpenConnectionAsync(cancellationToken);
        var deleted = await SweepLeasesAsync(connection, cancellationToken);
        int now;
        do
        {
            await using var command = Old(DeleteFree, connection);
            now = await command.ExecuteNonQueryAsync(cancellationToken);
            deleted += now;
        }
        while (now == Batch);

        return deleted;
    }

    private async Task<int> SweepLeasesAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var now = time.Monotonic();
        var found = new Dictionary<Row, TimeSpan>();
        await using (var command = Old(FindLeases, connection))
        {
            await using var reader = await command.ExecuteReaderAsync(cancellationToken);
            while (await reader.ReadAsync(cancellationToken))
            {
                var row = new Row(reader.GetString(0), reader.GetString(1), reader.GetString(2), reader.GetInt32(3));
                found[row] = _leases.GetValueOrDefault(row, now);
            }
        }

        _leases = found;
        var deleted = 0;
        foreach (var (row, _) in found.Where(entry => now - entry.Value >= retention))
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

    private NpgsqlCommand Old(string sql, NpgsqlConnection connection)
    {
        var command = new NpgsqlCommand(sql, connection);
        command.Parameters.AddWithValue("retention", retention);
        command.Parameters.AddWithValue("batch", Batch);
        return command;
    }

    private readonly record struct Row(string Service, string Kind, string Lock, int Version);
}
