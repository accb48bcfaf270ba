using System.Text.Json;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace LockActors.Sqlite;

/// <summary>The SQLite database: its format, its transactions and its rows. For one thread at a time.</summary>
internal sealed class LeaseFile : IDisposable
{
    private const long Version = 1;

    /// <summary>"LoAc" in the header of the file.</summary>
    private const long ApplicationId = 0x4C6F4163;

    private const string Tables =
        """
        CREATE TABLE locks (key TEXT PRIMARY KEY, fence INTEGER NOT NULL, state TEXT) WITHOUT ROWID;
        CREATE TABLE swept (fence INTEGER NOT NULL);
        INSERT INTO swept VALUES (0);
        """;

    private static readonly Lock Creating = new();

    private readonly SqliteConnection _connection;
    private readonly Dictionary<string, sqlite3_stmt> _prepared = new(ReferenceEqualityComparer.Instance);
    private bool _flushes = true;
    private bool _wasDeleted;
    private string _sweptTo = "";

    /// <exception cref="IOException">The file cannot keep leases.</exception>
    public LeaseFile(string path)
    {
        Path = path;
        _connection = new(new SqliteConnectionStringBuilder { DataSource = path, Pooling = false }.ToString());
        try
        {
            Create(path);
            _connection.Open();
            Prepare();
        }
        catch (Exception error)
            when (error is SqliteException or JsonException or IOException or UnauthorizedAccessException)
        {
            Dispose();
            throw new IOException(Explain(error), error);
        }
    }

    public string Path { get; }

    /// <summary>How often <see cref="Read"/> was called.</summary>
    public long RowsRead { get; private set; }

    /// <summary>Changes when another process has committed. Reads shared memory only.</summary>
    public long Commits
    {
        get
        {
            using var version = Ask("PRAGMA data_version");
            return version.Next() ? version.Number(0) : 0;
        }
    }

    public string Explain(Exception error) => $"{Path}: " + error switch
    {
        SqliteException { SqliteErrorCode: raw.SQLITE_FULL } => "the disk is full",
        SqliteException { SqliteErrorCode: raw.SQLITE_IOERR } => "the disk failed, or is full",
        SqliteException { SqliteErrorCode: raw.SQLITE_READONLY } =>
            "the file, its -wal or -shm file, or its folder is read-only for this user",
        SqliteException { SqliteErrorCode: raw.SQLITE_CANTOPEN } =>
            "the file cannot be opened; it and its folder must be writable",
        SqliteException { SqliteErrorCode: raw.SQLITE_BUSY } or TimeoutException =>
            "another process stands still while it writes to the file, or the disk does",
        SqliteException { SqliteErrorCode: raw.SQLITE_CORRUPT or raw.SQLITE_NOTADB } or JsonException =>
            "the file is damaged, or is no lease file; move it away once no lock of it can be held",
        _ => error.Message.TrimEnd('.'),
    };

    /// <summary>Begins to write, unless another process does. Not by a command, which would sleep for 150 ms
    /// then.</summary>
    /// <param name="flushes">Whether the commit must outlast a power failure.</param>
    public bool TryBegin(bool flushes)
    {
        // The next process would make another file, and grant the same locks.
        _wasDeleted |= !File.Exists(Path);
        if (_wasDeleted)
        {
            throw new IOException("the file was deleted or moved while in use; restart its processes");
        }

        if (flushes != _flushes)
        {
            Run(flushes ? "PRAGMA synchronous = FULL" : "PRAGMA synchronous = NORMAL");
            _flushes = flushes;
        }

        var code = raw.sqlite3_exec(_connection.Handle, "BEGIN IMMEDIATE");
        SqliteException.ThrowExceptionForRC(code == raw.SQLITE_BUSY ? raw.SQLITE_OK : code, _connection.Handle);
        return code == raw.SQLITE_OK;
    }

    public void Commit() => Ask("COMMIT").Run();

    /// <summary>After some errors SQLite has done so by itself.</summary>
    public void RollBack() => raw.sqlite3_exec(_connection.Handle, "ROLLBACK");

    /// <summary>A lock without a row has the highest fence of all rows that were swept.</summary>
    public LockRow Read(string key, TimeSpan now)
    {
        RowsRead++;
        using var found = Ask("SELECT coalesce(locks.fence, swept.fence), state FROM swept LEFT JOIN locks ON key = ?1")
            .With(1, key);
        var row = !found.Next() ? null
            : found.IsNull(1) ? new()
            : JsonSerializer.Deserialize(found.Bytes(1), RowJson.Default.LockRow);
        (row ?? throw new JsonException()).Fence = found.Number(0);
        row.Expire(now);
        return row;
    }

    public void Write(string key, LockRow row) => Ask("REPLACE INTO locks VALUES (?1, ?2, ?3)")
        .With(1, key)
        .With(2, row.Fence)
        .With(3, row.IsFree ? null : JsonSerializer.SerializeToUtf8Bytes(row, RowJson.Default.LockRow))
        .Run();

    /// <summary>Looks at the next rows, and deletes those of free locks whose tokens are below one.</summary>
    public void Sweep(int rows, long below, TimeSpan now)
    {
        var old = new List<string>();
        using (var next = Ask("SELECT key, fence FROM locks WHERE key > ?1 ORDER BY key LIMIT ?2")
            .With(1, _sweptTo).With(2, rows))
        {
            for (; next.Next(); rows--)
            {
                _sweptTo = next.Text(0);
                if (next.Number(1) < below)
                {
                    old.Add(_sweptTo);
                }
            }
        }

        _sweptTo = rows > 0 ? "" : _sweptTo;
        foreach (var key in old.Where(key => Read(key, now).IsFree))
        {
            Ask("UPDATE swept SET fence = max(fence, (SELECT fence FROM locks WHERE key = ?1))").With(1, key)
                .Run();
            Ask("DELETE FROM locks WHERE key = ?1").With(1, key).Run();
        }
    }

    public void Dispose()
    {
        foreach (var statement in _prepared.Values)
        {
            statement.Dispose();
        }

        _connection.Dispose();
    }

    /// <summary>SQLite would let only the owner write, whatever the umask or the folder's access list allows.</summary>
    private static void Create(string path)
    {
        if (System.IO.Path.EndsInDirectorySeparator(path) || Directory.Exists(path))
        {
            throw new IOException("the path is a folder; name a file in it");
        }

        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(path)!);

        // Closing a file ends all locks that this process has on it, so no connection may have it yet.
        lock (Creating)
        {
            if (!File.Exists(path))
            {
                File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite).Dispose();
            }
        }
    }

    /// <summary>Has the code of a change compiled before its first transaction, in which all processes would wait for
    /// that.</summary>
    private void Rehearse()
    {
        var (row, now) = (Read("", default), TimeSpan.FromSeconds(1));
        row.Leases.Add(new() { Id = Guid.AllBitsSet, Request = Guid.AllBitsSet, Term = new(now, now) });
        row.Enter(Guid.AllBitsSet, default, now);
        var json = RowJson.Default.LockRow;
        row = JsonSerializer.Deserialize(JsonSerializer.SerializeToUtf8Bytes(row, json), json)!;
        row.Expire(now);
        row.Place(default, default, now);
        row.Describe(now);
        Sweep(0, 0, now);
    }

    /// <summary>Changes nothing in a file that is not one of ours.</summary>
    private void Prepare()
    {
        Run("PRAGMA busy_timeout = 1000; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON");
        Run("BEGIN IMMEDIATE");
        if (Run("SELECT count(*) FROM sqlite_schema") is 0L)
        {
            Run($"{Tables} PRAGMA application_id = {ApplicationId}; PRAGMA user_version = {Version}");
        }

        if (Run("PRAGMA application_id") is not ApplicationId)
        {
            throw new IOException("the file is a database of another program; leases need one of their own");
        }

        if (Run("PRAGMA user_version") is not Version and var version)
        {
            throw new IOException($"the file has format {version}, of a newer release; this one reads {Version}");
        }

        // A file that is read-only says so only when it is written.
        Run("UPDATE swept SET fence = fence; COMMIT");
        if (Run("PRAGMA quick_check(1)") is not "ok")
        {
            throw new SqliteException(null, raw.SQLITE_CORRUPT);
        }

        if (Run("PRAGMA journal_mode = WAL") is not "wal")
        {
            throw new IOException("its file system has no shared memory, which SQLite's write-ahead log needs");
        }

        Rehearse();
        Run("PRAGMA busy_timeout = 0");
    }

    private object? Run(string sql)
    {
        using var command = new SqliteCommand(sql, _connection);
        using var result = command.ExecuteReader();
        var first = result.Read() ? result.GetValue(0) : null;
        while (result.NextResult())
        {
            // Later statements run, and may throw, only when their results are asked for.
        }

        return first;
    }

    private Query Ask(string sql)
    {
        var database = _connection.Handle!;
        if (!_prepared.TryGetValue(sql, out var statement))
        {
            SqliteException.ThrowExceptionForRC(raw.sqlite3_prepare_v2(database, sql, out statement), database);
            _prepared[sql] = statement;
        }

        return new(database, statement);
    }
}
