namespace LockActors.Sqlite;

/// <summary>A descriptor of a file or folder, for OFD locks. Unlike SQLite's POSIX locks they survive when other code
/// of the process closes the file. The kernel releases them when the process exits.</summary>
internal sealed class LockableFile : IDisposable
{
    /// <summary>Closing a descriptor would drop the POSIX locks of other lease stores in this process. So descriptors
    /// are kept for reuse until the last user of their file is disposed.</summary>
    private static readonly Dictionary<FileId, Pool> Pools = [];

    private int _descriptor;

    private LockableFile(int descriptor, FileId id)
    {
        _descriptor = descriptor;
        Id = id;
    }

    public FileId Id { get; }

    /// <returns>Null if the file cannot be opened.</returns>
    public static LockableFile? TryOpen(string path, int flags)
    {
        lock (Pools)
        {
            if (Linux.Identify(path) is not { } id || !Pools.TryGetValue(id, out var pool)
                || !pool.Idle.TryPop(out var descriptor))
            {
                descriptor = Linux.Open(path, flags);
                if (descriptor < 0)
                {
                    return null;
                }

                id = Linux.Identify(descriptor).GetValueOrDefault();
                pool = Pools[id] = Pools.GetValueOrDefault(id) ?? new();
            }

            pool.Users++;
            return new(descriptor, id);
        }
    }

    public bool TryLock(ByteLock kind, long start, long length = 1) => Linux.TryLock(_descriptor, kind, start, length);

    public void Unlock(long start) => TryLock(ByteLock.None, start);

    public ByteLock FindLock(long start, long length = 1) => Linux.FindLock(_descriptor, start, length);

    public byte ReadByte(long offset) => Linux.ReadByte(_descriptor, offset);

    public void UnlockAll()
    {
        try
        {
            TryLock(ByteLock.None, 0, 0);
        }
        catch (IOException)
        {
            // The file system has no locks, so none is held.
        }
    }

    public void Dispose()
    {
        if (_descriptor < 0)
        {
            return;
        }

        UnlockAll();
        lock (Pools)
        {
            var pool = Pools[Id];
            pool.Idle.Push(_descriptor);
            _descriptor = -1;
            if (--pool.Users == 0)
            {
                Pools.Remove(Id);
                while (pool.Idle.TryPop(out var idle))
                {
                    _ = Linux.Close(idle);
                }
            }
        }
    }

    private sealed class Pool
    {
        public Stack<int> Idle { get; } = new();

        public int Users { get; set; }
    }
}
