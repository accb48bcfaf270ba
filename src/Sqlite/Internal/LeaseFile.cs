using System.Text.Json;
using LockActors.Actors;

namespace LockActors.Sqlite;

/// <summary>The transactions and rows of a lease file. For one thread at a time.</summary>
internal sealed class LeaseFile : IDisposable
{
    private static readonly Lock Creating = new();

    private readonly TimeProvider _time;
    private readonly SharedFileGuard? _guard;
    private readonly SqliteDatabase _database;
    private bool _flushes = true;
    private bool _wasDeleted;
    private string _sweptTo = "";

    /// <exception cref="IOException">The file cannot be used for leases.</exception>
    public LeaseFile(string path, TimeProvider time)
    {
        Path = path;
        _time = time;
        try
        {
            Sqlite3.Require();
            Create(path);
            _guard = Linux.HasFileIdentities ? new(path) : null;
            _database = new(_guard?.RealPath ?? path);
            Prepare();
        }
        catch (Exception error) when (
            error is DatabaseException or JsonException or IOException or UnauthorizedAccessException
                or TimeoutException)
        {
            Dispose();
            throw new IOException(Explain(error), error);
        }
    }

    public string Path { get; }

    public JournalTable Journals => field ??= new(_database);

    public RecallTable Recalls => field ??= new(_database);

    /// <inheritdoc cref="FileFormat.ReadCreated"/>
    public DateTimeOffset? Created { get; private set; }

    /// <inheritdoc cref="SharedFileGuard.IsMountedAlone"/>
    public bool IsMountedAlone => _guard?.IsMountedAlone == true;

    /// <summary>How often <see cref="Read"/> was called.</summary>
    public long RowsRead { get; private set; }

    /// <summary>Whether SQLite is set to flush a commit to disk.</summary>
    public bool FlushesCommits
    {
        get
        {
            const int Full = 2;
            using var level = Prepare("PRAGMA synchronous");
            return level.Next() && level.Number(0) >= Full;
        }
    }

    /// <summary>Changes when another process has committed. Reads shared memory only.</summary>
    public long Commits
    {
        get
        {
            using var version = Prepare("PRAGMA data_version");
            return version.Next() ? version.Number(0) : 0;
        }
    }

    public string Explain(Exception error) => $"{Path}: " + error switch
    {
        DatabaseException { Code: Sqlite3.Full } => "the disk is full",
        DatabaseException { Code: Sqlite3.IoError } => "the disk failed, or is full",
        DatabaseException { Code: Sqlite3.ReadOnly } =>
            "the file, its -wal or -shm file, or its folder is read-only for this user",
        DatabaseException { Code: Sqlite3.CannotOpen } =>
            "the file cannot be opened; it and its folder must be writable",
        DatabaseException { Code: Sqlite3.Busy } or TimeoutException =>
            "another process is paused while it writes to the file, or the disk has stalled",
        DatabaseException { Code: Sqlite3.Corrupt or Sqlite3.NotADatabase } or JsonException =>
            "the file is damaged, or is no lease file; move it away once no lock of it can be held",
        _ => error.Message.TrimEnd('.'),
    };

    /// <summary>Claims the file for this server until it is closed, where the system allows that.</summary>
    /// <returns>False if another server has claimed it.</returns>
    public bool TryBecomeServer() => _guard?.TryBecomeServer() != false;

    /// <summary>Begins a write transaction, unless another process is writing. After an exception, call
    /// <see cref="RollBack"/>.</summary>
    /// <param name="flushes">Whether the commit must survive a power failure.</param>
    public bool TryBegin(bool flushes)
    {
        // Without file identities, a new file under the same name would pass for the old one.
        _wasDeleted |= _guard is null && !File.Exists(Path);
        if ((_wasDeleted ? "the file" : _guard?.FindMoved()) is { } moved)
        {
            throw new IOException($"{moved} was deleted or moved while in use; {SharedFileGuard.Restart}");
        }

        if (flushes != _flushes)
        {
            _database.Run(flushes ? "PRAGMA synchronous = FULL" : "PRAGMA synchronous = NORMAL");
            _flushes = flushes;
        }

        if (_guard?.TryBeginWrite() == false)
        {
            return false;
        }

        var hasBegun = _database.TryRun("BEGIN IMMEDIATE");
        if (!hasBegun)
        {
            _guard?.EndWrite();
        }

        return hasBegun;
    }

    public void Commit()
    {
        Prepare("COMMIT").Run();
        _guard?.EndWrite();
    }

    public void RollBack()
    {
        _database.RollBack();
        _guard?.EndWrite();
    }

    /// <summary>Reads the row of a lock. A lock without a row starts at the highest fencing counter of all deleted
    /// rows.</summary>
    public LockRow Read(string key, TimeSpan now)
    {
        RowsRead++;
        var row = ReadAsStored(key);
        row.JournalsAsRead = row.JournalVersions();
        row.Expire(now);
        return row;
    }

    /// <summary>Reads the row of a lock, edits it, and writes it if it changed.</summary>
    public void Change(LockKey key, TimeSpan now, Action<LockRow, TimeSpan> edit)
    {
        var row = Read(key.Value, now);
        edit(row, now);
        if (row.IsChanged)
        {
            Write(key.Value, row, now);
        }
    }

    /// <summary>The state of a lock with its journals, as a load returns it.</summary>
    public StoredState Describe(LockKey key, LockRow row, TimeSpan now) =>
        row.Describe(now) with { Journals = Journals.Read(key.Value, row) };

    /// <summary>The keys of the next rows, and whether each had a lease or a waiter when it was written.</summary>
    public List<(string Key, bool IsInUse)> ReadKeys(string after, int rows)
    {
        var keys = new List<(string, bool)>();
        using var next = Prepare("SELECT key, state IS NOT NULL FROM locks WHERE key > ?1 ORDER BY key LIMIT ?2")
            .With(1, after).With(2, rows);
        while (next.Next())
        {
            keys.Add((next.Text(0), next.Number(1) != 0));
        }

        return keys;
    }

    public void Write(string key, LockRow row, TimeSpan now)
    {
        foreach (var lease in row.Leases)
        {
            lease.Term = lease.Term.Dated(now, _time.UnixMicroseconds());
        }

        Prepare("REPLACE INTO locks VALUES (?1, ?2, ?3)")
            .With(1, key)
            .With(2, row.Fence)
            .With(3, row.IsFree ? null : JsonSerializer.SerializeToUtf8Bytes(row, RowJson.Default.LockRow))
            .Run();
        Journals.Write(key, row);
        if (row.NewRecall is { } address)
        {
            Recalls.Add(address, key);
        }
    }

    /// <summary>Checks the next rows, and deletes those of free locks whose fencing counters are below
    /// <paramref name="below"/>.</summary>
    public void Sweep(int rows, long below, TimeSpan now)
    {
        var old = new List<string>();
        using (var next = Prepare("SELECT key, fence FROM locks WHERE key > ?1 ORDER BY key LIMIT ?2")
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
            Prepare("UPDATE swept SET fence = max(fence, (SELECT fence FROM locks WHERE key = ?1))").With(1, key)
                .Run();
            Prepare("DELETE FROM locks WHERE key = ?1").With(1, key).Run();
            Journals.DeleteAll(key);
        }
    }

    public void Dispose()
    {
        _guard?.Leave();
        _database?.Dispose();
        _guard?.Dispose();
    }

    /// <summary>Creates the file. SQLite would make it writable only for its owner, whatever the umask or the folder's
    /// ACL allows.</summary>
    private static void Create(string path)
    {
        if (System.IO.Path.EndsInDirectorySeparator(path) || Directory.Exists(path))
        {
            throw new IOException("the path is a folder; name a file in it");
        }

        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(path)!);

        // Closing a file drops all POSIX locks that this process has on it, so no connection may have opened it yet.
        lock (Creating)
        {
            if (!File.Exists(path))
            {
                File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite).Dispose();
            }
        }
    }

    /// <summary>Warms up the code of a change, so that it is not compiled within a transaction that blocks all
    /// processes.</summary>
    private void WarmUp()
    {
        var row = Read("", default);
        var now = TimeSpan.FromSeconds(1);
        row.Leases.Add(new() { Id = Guid.AllBitsSet, Request = Guid.AllBitsSet, Term = new(now, now) });
        row.Enter(Guid.AllBitsSet, default, now);
        var json = RowJson.Default.LockRow;
        row = JsonSerializer.Deserialize(JsonSerializer.SerializeToUtf8Bytes(row, json), json)!;
        row.Expire(now);
        row.Place(default, default, now);
        row.Describe(now);
        Sweep(0, 0, now);
    }

    private void Prepare()
    {
        _database.Run("PRAGMA busy_timeout = 1000; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON");
        BlockingPoller.Until(() => _guard?.TryBeginWrite() != false);
        FileFormat.CreateOrVerify(_database, _time.GetUtcNow());
        _guard?.EndWrite();
        FileFormat.OpenLog(_database);
        _guard?.Join();
        Created = FileFormat.ReadCreated(_database);
        WarmUp();
        _database.Run("PRAGMA busy_timeout = 0");
        if (BootIdentity.Id is "" || FileFormat.ReadBoot(_database) != BootIdentity.Id)
        {
            AdoptLeasesOfOtherBoots();
        }
    }

    /// <summary>Moves the leases to this boot's clock, before this process reads any. The rows keep their meaning, so a
    /// process that ignores boots still reads them correctly.</summary>
    private void AdoptLeasesOfOtherBoots()
    {
        BlockingPoller.Until(() => TryBegin(flushes: true));
        var recorded = FileFormat.ReadBoot(_database);
        var now = _time.Monotonic();
        var wall = _time.UnixMicroseconds();
        var keys = new List<string>();
        using (var held = Prepare("SELECT key FROM locks WHERE state IS NOT NULL"))
        {
            while (held.Next())
            {
                keys.Add(held.Text(0));
            }
        }

        foreach (var key in keys)
        {
            try
            {
                var row = ReadAsStored(key);
                if (row.CarryOver(recorded is not "" && recorded != BootIdentity.Id, now, wall))
                {
                    Write(key, row, now);
                }
            }
            catch (JsonException)
            {
                // A damaged row is reported when it is used.
            }
        }

        FileFormat.WriteBoot(_database, BootIdentity.Id);
        Commit();
    }

    private LockRow ReadAsStored(string key)
    {
        using var found = Prepare(
                "SELECT coalesce(locks.fence, swept.fence), state FROM swept LEFT JOIN locks ON key = ?1")
            .With(1, key);
        if (!found.Next())
        {
            throw new JsonException();
        }

        var row = found.Bytes(1) is { } state
            ? JsonSerializer.Deserialize(state, RowJson.Default.LockRow) ?? throw new JsonException()
            : new LockRow();
        row.Fence = found.Number(0);
        return row;
    }

    private SqlStatement Prepare(string sql) => _database.Prepare(sql);
}
