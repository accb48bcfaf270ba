using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace LockActors.Silo.Hosting;

/// <summary>An append-only file that another program may rotate. If it was moved, replaced or deleted, the next write
/// reopens the path. Not thread-safe.</summary>
internal sealed class AppendOnlyFile : IDisposable
{
    private const int AppendFlags = 0x1 | 0x40 | 0x400 | 0x80000; // O_WRONLY, O_CREAT, O_APPEND, O_CLOEXEC of Linux
    private const uint Mode = 0x1B6; // rw-rw-rw-, less what the umask takes away

    private readonly string _path;
    private SafeFileHandle _handle;
    private string? _openedPath;

    /// <exception cref="IOException">The file cannot be opened or made.</exception>
    public AppendOnlyFile(string path)
    {
        _path = Path.GetFullPath(path);
        _handle = Open(_path);
        _openedPath = CurrentPathOf(_handle);
    }

    public bool IsClosed => _handle.IsClosed;

    /// <summary>Appends a line to the file at the path. If the path cannot be reopened, the line goes to the previous
    /// file before the exception is thrown.</summary>
    /// <exception cref="IOException">The path cannot be opened, or the write failed.</exception>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        try
        {
            if (_openedPath is null || CurrentPathOf(_handle) != _openedPath)
            {
                Reopen();
            }
        }
        finally
        {
            if (EndsWithinALine())
            {
                bytes = (byte[])[(byte)'\n', .. bytes];
            }

            // Linux ignores the offset of a file that is open for appending, so a file that was truncated has no gap.
            RandomAccess.Write(_handle, bytes, OperatingSystem.IsLinux() ? 0 : RandomAccess.GetLength(_handle));
        }
    }

    /// <summary>Reopens the path, and closes the previous file.</summary>
    /// <exception cref="IOException">The file cannot be opened or made; the last one stays open.</exception>
    public void Reopen()
    {
        var last = _handle;
        _handle = Open(_path);
        _openedPath = CurrentPathOf(_handle);
        last.Dispose();
    }

    public void Dispose() => _handle.Dispose();

    /// <summary>Whether the file ends with a partial line, as after a full disk, possibly from an earlier
    /// process.</summary>
    private bool EndsWithinALine()
    {
        try
        {
            if (RandomAccess.GetLength(_handle) is not (> 0 and var length))
            {
                return false;
            }

            using var file = File.OpenHandle(_path, share: FileShare.ReadWrite | FileShare.Delete);
            Span<byte> last = stackalloc byte[1];
            return RandomAccess.Read(file, last, length - 1) == 1 && last[0] != '\n';
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            // The server need not be able to read the file.
            return false;
        }
    }

    /// <summary>Returns the current path of an open file, which on Linux reflects moves and deletion. Returns null on
    /// other systems, where the path is reopened for each write.</summary>
    private static string? CurrentPathOf(SafeFileHandle handle) => OperatingSystem.IsLinux()
        ? new FileInfo($"/proc/self/fd/{handle.DangerousGetHandle()}").LinkTarget
        : null;

    /// <summary>Opens the file so that every write goes to its current end. .NET's own append mode seeks to the end
    /// once, and leaves a gap in a file that is truncated.</summary>
    private static SafeFileHandle Open(string path)
    {
        if (!OperatingSystem.IsLinux())
        {
            return File.OpenHandle(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
        }

        var descriptor = OpenNative(path, AppendFlags, Mode);
        return descriptor >= 0
            ? new SafeFileHandle(descriptor, ownsHandle: true)
            : throw new IOException($"{Marshal.GetLastPInvokeErrorMessage()}: '{path}'");
    }

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int OpenNative([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags, uint mode);
}
