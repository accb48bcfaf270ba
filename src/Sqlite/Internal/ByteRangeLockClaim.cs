using System.Text;

namespace LockActors.Sqlite;

/// <summary>Lets live processes detect that they disagree about a value, through byte-range locks in the kernel. The
/// subject selects a range of offsets in a file or folder, and the value selects the byte that a process locks. A lock
/// on any other byte of the range reveals a process with a different value. Nothing is written, so a crash leaves
/// nothing behind.</summary>
/// <remarks>Processes of different releases must compute the same offsets. Never change the hash, the layout, or the
/// text of a subject or value.</remarks>
internal readonly struct ByteRangeLockClaim(string subject, string value)
{
    private const long RangeLength = 1L << 32;

    /// <summary>The first range is left out, because SQLite's locks are in it.</summary>
    private readonly long _start = (1 + Hash(subject, 1L << 30)) * RangeLength;

    /// <summary>Neither the first byte nor the last, so that the ranges on both sides are not empty.</summary>
    private readonly long _offset = 1 + Hash(value, RangeLength - 2);

    /// <summary>The text of a file's identity in a value.</summary>
    public static string ValueOf(FileId? id) => id is var (device, inode) ? $"{device}:{inode}" : "missing";

    /// <summary>Publishes the claim until the file is unlocked.</summary>
    public void Publish(LockableFile file) => file.TryLock(ByteLock.Shared, _start + _offset);

    public bool IsContradicted(LockableFile file) =>
        file.FindLock(_start, _offset) != ByteLock.None
        || file.FindLock(_start + _offset + 1, RangeLength - _offset - 1) != ByteLock.None;

    /// <summary>FNV-1a. The hash codes of .NET differ between processes.</summary>
    private static long Hash(string text, long below)
    {
        var hash = 14695981039346656037;
        foreach (var next in Encoding.UTF8.GetBytes(text))
        {
            hash = (hash ^ next) * 1099511628211;
        }

        return (long)((hash ^ (hash >> 32)) % (ulong)below);
    }
}
