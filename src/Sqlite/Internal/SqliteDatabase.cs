namespace LockActors.Sqlite;

/// <summary>A connection to a SQLite database, and its prepared statements. For one thread at a time.</summary>
internal sealed class SqliteDatabase : IDisposable
{
    private readonly Dictionary<string, nint> _prepared = new(ReferenceEqualityComparer.Instance);
    private nint _handle;

    public SqliteDatabase(string path)
    {
        try
        {
            DatabaseException.ThrowIfFailed(Sqlite3.Open(path, out _handle), _handle);
        }
        catch (DatabaseException)
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Prepares a statement once for each string instance, so pass a literal.</summary>
    public SqlStatement Prepare(string sql)
    {
        if (!_prepared.TryGetValue(sql, out var statement))
        {
            DatabaseException.ThrowIfFailed(Sqlite3.Prepare(_handle, sql, -1, out statement, 0), _handle);
            _prepared[sql] = statement;
        }

        return new(_handle, statement);
    }

    /// <summary>Runs statements, and waits while another process has the database locked. They are then all run
    /// again.</summary>
    public void Run(string sql) => BlockingPoller.Until(() => TryRun(sql));

    /// <returns>False if another process has the database locked.</returns>
    public bool TryRun(string sql)
    {
        var code = Sqlite3.Execute(_handle, sql, 0, 0, 0);
        DatabaseException.ThrowIfFailed(code == Sqlite3.Busy ? Sqlite3.Ok : code, _handle);
        return code == Sqlite3.Ok;
    }

    /// <summary>The first column of the first row as text, or null without a row. Waits while another process has the
    /// database locked.</summary>
    public string? Scalar(string sql)
    {
        string? first = null;
        BlockingPoller.Until(() =>
        {
            try
            {
                using var query = Prepare(sql);
                first = query.Next() ? query.Text(0) : null;
                return true;
            }
            catch (DatabaseException error) when (error.Code == Sqlite3.Busy)
            {
                return false;
            }
        });
        return first;
    }

    /// <summary>Ignores failure, because after some errors SQLite has already rolled back.</summary>
    public void RollBack() => _ = Sqlite3.Execute(_handle, "ROLLBACK", 0, 0, 0);

    public void Dispose()
    {
        foreach (var statement in _prepared.Values)
        {
            _ = Sqlite3.Free(statement);
        }

        _prepared.Clear();
        _ = Sqlite3.Close(_handle);
        _handle = 0;
    }
}
