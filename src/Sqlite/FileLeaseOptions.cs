namespace LockActors.Sqlite;

/// <summary>The file that keeps the leases, and where it may be.</summary>
public sealed class FileLeaseOptions
{
    /// <summary>The path of the file. It is created if it is missing, with its folder. A relative path begins at the
    /// working directory.</summary>
    public required string Path { get; init; }

    /// <summary>Accepts a file system that other machines may share: a network or cluster file system, a shared folder
    /// of a virtual machine, or a FUSE file system that is not known to be local. Set it only if a single machine opens
    /// the file, through a single mount; otherwise a lock can have two holders. Default: false.</summary>
    public bool AllowNetworkFileSystem { get; init; }
}
