namespace LockActors.Sqlite;

/// <summary>Options for storing leases in a file.</summary>
public sealed class FileLeaseOptions
{
    /// <summary>The path of the lease file. The file and its folder are created if they are missing. A relative path
    /// starts at the working directory.</summary>
    public required string Path { get; init; }

    /// <summary>Whether to accept a network or cluster file system, and not to warn of a shared folder of a virtual
    /// machine or an unknown FUSE type. Set it only if a single machine opens the file, through a single mount;
    /// otherwise a lock can have two holders. Default: false.</summary>
    public bool AllowNetworkFileSystem { get; init; }
}
