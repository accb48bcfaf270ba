namespace LockActors.Sqlite;

/// <summary>Ensures on Linux that all live processes of a lease file share one database: the same file, write-ahead log
/// (-wal), shared memory (-shm) and monotonic clock. SQLite finds these files by name, and does not notice when names
/// lead processes to different files.</summary>
/// <remarks>The order of use is the constructor, opening the database, <see cref="Join"/>, transactions,
/// <see cref="Leave"/>, closing the database, <see cref="Dispose"/>. The guard uses kernel locks, because a process
/// with another write-ahead log would not see a record in the database. The file must stay in WAL mode, which cannot be
/// changed while processes without this guard use it.</remarks>
internal sealed class SharedFileGuard : IDisposable
{
    public const string Restart = "stop all processes of the file, and start them once no lock of it can be held";

    /// <summary>SQLite's own locks, which every connection holds: SHARED in the file, and the "dead man switch" in
    /// -shm. A connection that finds no other one deletes the log when it closes, and resets -shm when it
    /// opens.</summary>
    private const long SharedStart = 0x40000002, SharedLength = 510, DeadManSwitch = 128;

    /// <summary>Our locks, beyond SQLite's. Each is held by one process: the one that opens the file, the one in a
    /// transaction, and the server.</summary>
    private const long Opening = 0x50000000, Writing = 0x50000002, Serving = 0x50000004;

    /// <summary>The byte of the header that is 2 in WAL mode, and 0 only in an empty file.</summary>
    private const long WriteVersion = 18;

    private const string OtherLog =
        "another process uses this file with other -wal and -shm files. It has another name for the file (a hard link "
        + $"or a mount of the file alone), or one of the files was deleted or moved. Use one folder; {Restart}";

    private const string OtherFile =
        $"another process still uses another file under this name, which was deleted, moved or replaced; {Restart}";

    /// <summary>How long a connection without a guard may take between its locks on the file and on -shm.</summary>
    private static readonly TimeSpan LongestOpening = TimeSpan.FromSeconds(2);

    private readonly string _path;
    private readonly FileNameClaims _names = new();
    private readonly LockableFile _file;
    private readonly string _logPath;
    private readonly string _memoryPath;
    private LockableFile? _memory;
    private FileId? _log;

    /// <summary>Checks the file before SQLite touches it: a connection with the wrong log would corrupt it.</summary>
    /// <exception cref="IOException">This process would not share the database of the other ones.</exception>
    public SharedFileGuard(string path)
    {
        _path = path;
        _file = LockableFile.TryOpen(path, Linux.ReadWrite | Linux.Create) ?? throw new IOException(
            $"the file cannot be opened ({System.Runtime.InteropServices.Marshal.GetLastPInvokeErrorMessage()}); "
            + "it and its folder must not be read-only for this user");
        RealPath = Linux.RealPath(path) ?? path;
        _logPath = $"{RealPath}-wal";
        _memoryPath = $"{RealPath}-shm";
        try
        {
            BlockingPoller.Until(() => _file.TryLock(ByteLock.Exclusive, Opening));
            if (FindConflict() is { } conflict)
            {
                throw new IOException(conflict);
            }
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The path without symbolic links, beside which SQLite keeps its files.</summary>
    public string RealPath { get; }

    /// <summary>Whether the file is mounted without its folder, so that its -wal and -shm files are on another mount.
    /// </summary>
    public bool IsMountedAlone => Linux.MountOf(RealPath) != Linux.MountOf(Path.GetDirectoryName(RealPath)!);

    private static ByteRangeLockClaim ClockClaim => new("clock", BootIdentity.ClockOffset);

    /// <summary>Publishes which files this process uses, and doubles SQLite's locks on them with OFD locks. The
    /// database must be open in WAL mode, and have been read.</summary>
    public void Join()
    {
        OpenMemory();
        _log = Linux.Identify(_logPath);
        if (_log is null || _memory?.TryLock(ByteLock.Shared, DeadManSwitch) != true
            || !_file.TryLock(ByteLock.Shared, SharedStart, SharedLength) || FindMoved() is not null)
        {
            throw new IOException($"the file, its -wal or its -shm file was deleted while it was opened; {Restart}");
        }

        LogClaim(_log, _memory.Id).Publish(_file);
        ClockClaim.Publish(_file);
        _file.Unlock(Opening);
    }

    /// <summary>The name that no longer leads to the file that this process has open, if there is one.</summary>
    public string? FindMoved()
    {
        if (Linux.Identify(_path) != _file.Id)
        {
            return "the file";
        }

        if (Linux.Identify(_logPath) != _log)
        {
            return "its -wal file";
        }

        return Linux.Identify(_memoryPath) != _memory?.Id ? "its -shm file" : null;
    }

    /// <summary>Excludes other writers, also if SQLite's write lock is dropped during the transaction.</summary>
    public bool TryBeginWrite() => _file.TryLock(ByteLock.Exclusive, Writing);

    public void EndWrite() => _file.Unlock(Writing);

    public bool TryBecomeServer() => _file.TryLock(ByteLock.Exclusive, Serving);

    /// <summary>Releases the locks that would keep this process's own connection from moving the log into the file
    /// when it closes as the last one.</summary>
    public void Leave()
    {
        _file.UnlockAll();
        _memory?.UnlockAll();
    }

    public void Dispose()
    {
        _memory?.Dispose();
        _file.Dispose();
        _names.Dispose();
    }

    private static ByteRangeLockClaim LogClaim(FileId? log, FileId? memory) =>
        new("log", $"{ByteRangeLockClaim.ValueOf(log)} {ByteRangeLockClaim.ValueOf(memory)}");

    private string? FindConflict()
    {
        // The files are identified before the claims are read, since a process withdraws its claim before it deletes
        // them. No claim is added meanwhile, because this process holds the lock for opening.
        OpenMemory();
        if (!_names.TryAdd(_path, _file.Id) || (RealPath != _path && !_names.TryAdd(RealPath, _file.Id))
            || (IsMemoryInUse() && _file.ReadByte(WriteVersion) == 0))
        {
            return OtherFile;
        }

        if (LogClaim(Linux.Identify(_logPath), Linux.Identify(_memoryPath)).IsContradicted(_file)
            || !BlockingPoller.Within(LongestOpening, SharesWithUnguardedConnections))
        {
            return OtherLog;
        }

        return ClockClaim.IsContradicted(_file)
            ? "another process of this file is in another time namespace, so their clocks differ; run all in one"
            : null;
    }

    /// <summary>Programs without this guard publish no claims. But a connection that has the file locked in WAL mode
    /// also has its -shm file locked, and that must be the one under this name.</summary>
    private bool SharesWithUnguardedConnections()
    {
        OpenMemory();
        return _file.ReadByte(WriteVersion) != 2 || _file.FindLock(SharedStart, SharedLength) != ByteLock.Shared
            || (IsMemoryInUse() && Linux.Identify(_logPath) is not null);
    }

    private bool IsMemoryInUse() => _memory is not null && _memory.FindLock(DeadManSwitch) != ByteLock.None;

    private void OpenMemory()
    {
        if (Linux.Identify(_memoryPath) != _memory?.Id)
        {
            _memory?.Dispose();
            _memory = LockableFile.TryOpen(_memoryPath, Linux.ReadOnly);
        }
    }
}
