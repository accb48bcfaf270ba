using System.Runtime.InteropServices;

namespace LockActors.Sqlite;

/// <summary>The system calls for file identities and open file description (OFD) locks, which .NET lacks.</summary>
internal static class Linux
{
    public const int ReadOnly = 0;
    public const int ReadWrite = 2;
    public const int Create = 0x40;

    private const int CloseOnExec = 0x80000;
    private const int PathOnly = 0x200000;
    private const int WorkingDirectory = -100;
    private const int EmptyPath = 0x1000;
    private const int WantsInode = 0x100;
    private const int GetLockCommand = 36;
    private const int SetLockCommand = 37;
    private const int TryAgain = 11;
    private const int InvalidArgument = 22;

    /// <summary>The number of statx. It is called by number, because older C libraries have no wrapper.</summary>
    private static readonly nint StatxNumber = RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 332,
        Architecture.Arm64 => 291,
        _ => 0,
    };

    /// <summary>Whether this is Linux 4.11 or later on x64 or Arm64, and no sandbox forbids these calls.</summary>
    public static bool HasFileIdentities { get; } =
        OperatingSystem.IsLinux() && StatxNumber != 0 && Identify("/") is not null && KnowsOfdLocks();

    /// <summary>Follows symbolic links. Null if the file is missing or cannot be reached.</summary>
    public static FileId? Identify(string path) => Identify(WorkingDirectory, path, 0);

    public static FileId? Identify(int descriptor) => Identify(descriptor, "", EmptyPath);

    /// <returns>A descriptor that child processes do not inherit, or -1.</returns>
    public static int Open(string path, int flags) => OpenFile(path, flags | CloseOnExec, 0b110_110_110);

    /// <summary>The absolute path without symbolic links; null if the file is missing.</summary>
    public static string? RealPath(string path) => Resolve(path, 0);

    /// <summary>The id of the mount that a path leads to; null if the file is missing, or /proc is.</summary>
    public static string? MountOf(string path)
    {
        // Closing a descriptor of this kind drops no POSIX locks.
        var descriptor = Open(path, PathOnly);
        if (descriptor < 0)
        {
            return null;
        }

        var mount = ReadProc($"self/fdinfo/{descriptor}").FirstOrDefault(static line => line is ["mnt_id:", _])?[1];
        _ = Close(descriptor);
        return mount;
    }

    /// <summary>The words of each line of a file in /proc; no lines if it cannot be read.</summary>
    public static string[][] ReadProc(string name)
    {
        try
        {
            return Array.ConvertAll(
                File.ReadAllLines($"/proc/{name}"),
                static line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>Sets or removes an OFD lock without waiting. A length of 0 means all later bytes.</summary>
    /// <returns>False if a conflicting lock is held.</returns>
    public static bool TryLock(int descriptor, ByteLock kind, long start, long length)
    {
        var range = new LockRange { Kind = kind, Start = start, Length = length };
        return Control(descriptor, SetLockCommand, ref range) == 0
            || (Marshal.GetLastPInvokeError() == TryAgain ? false : throw LockFailure());
    }

    /// <summary>The kind of a POSIX or OFD lock in the range that is not held through this descriptor.</summary>
    public static ByteLock FindLock(int descriptor, long start, long length)
    {
        var range = new LockRange { Kind = ByteLock.Exclusive, Start = start, Length = length };
        return Control(descriptor, GetLockCommand, ref range) == 0 ? range.Kind : throw LockFailure();
    }

    /// <summary>The byte at an offset; 0 beyond the end of the file.</summary>
    public static byte ReadByte(int descriptor, long offset) =>
        ReadAt(descriptor, out var value, 1, offset) == 1 ? value : default;

    [DllImport("libc", EntryPoint = "close")]
    public static extern int Close(int descriptor);

    private static bool KnowsOfdLocks()
    {
        var root = Open("/", ReadOnly);
        var range = new LockRange { Length = 1 };
        var knows = Control(root, GetLockCommand, ref range) == 0 || Marshal.GetLastPInvokeError() != InvalidArgument;
        _ = Close(root);
        return knows;
    }

    private static IOException LockFailure() => new(
        $"its file system cannot lock the file ({Marshal.GetLastPInvokeErrorMessage()}); name one on a local disk");

    private static FileId? Identify(int folder, string path, int flags) =>
        Statx(StatxNumber, folder, path, flags, WantsInode, out var status) == 0
            ? new(status.Device, status.Inode)
            : null;

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int OpenFile([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags, int mode);

    [DllImport("libc", EntryPoint = "realpath")]
    [return: MarshalAs(UnmanagedType.LPUTF8Str)]
    private static extern string? Resolve([MarshalAs(UnmanagedType.LPUTF8Str)] string path, nint buffer);

    [DllImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static extern int Control(int descriptor, int command, ref LockRange range);

    [DllImport("libc", EntryPoint = "pread")]
    private static extern nint ReadAt(int descriptor, out byte value, nint count, long offset);

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern nint Statx(
        nint number, nint folder, [MarshalAs(UnmanagedType.LPUTF8Str)] string path, nint flags, nint mask,
        out Status status);

    /// <summary>struct flock.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 32)]
    private struct LockRange
    {
        [FieldOffset(0)]
        public ByteLock Kind;

        [FieldOffset(8)]
        public long Start;

        [FieldOffset(16)]
        public long Length;
    }

    /// <summary>struct statx.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct Status
    {
        [FieldOffset(32)]
        public ulong Inode;

        [FieldOffset(136)]
        public ulong Device;
    }
}

/// <summary>The identity of a file. No other file gets it while a process has this one open.</summary>
internal readonly record struct FileId(ulong Device, ulong Inode);

/// <summary>F_RDLCK, F_WRLCK and F_UNLCK.</summary>
internal enum ByteLock : short
{
    Shared,
    Exclusive,
    None,
}
