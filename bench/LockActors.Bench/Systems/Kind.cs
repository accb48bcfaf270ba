namespace LockActors.Bench.Systems;

/// <summary>What takes the locks.</summary>
internal enum Kind
{
    Spin = 0,
    DistributedLock,
    RedLockNet,
    NodeRedlock,

    /// <summary>LockActors in the client's process.</summary>
    InProcess,

    /// <summary>LockActors in a silo in the client's process.</summary>
    CoHosted,

    /// <summary>LockActors in a silo process, by the Orleans client.</summary>
    Tcp,

    /// <summary>The same, by a client that keeps its leases until others want them.</summary>
    TcpKept,

    /// <summary>LockActors in a silo process, by HTTP.</summary>
    Http,

    /// <summary>Two calls of a grain that does nothing, in a silo in the client's process.</summary>
    CoHostedEcho,

    /// <summary>Two calls of a grain that does nothing, in a silo process.</summary>
    TcpEcho,

    /// <summary>The server of this project, as one or several processes, by the Orleans client.</summary>
    Cluster,

    /// <summary>LockActors in the client's process, over a file.</summary>
    File,

    /// <summary>DistributedLock.FileSystem.</summary>
    FileSystem,
}
