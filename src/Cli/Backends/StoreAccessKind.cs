namespace LockActors.Cli.Backends;

/// <summary>How a command uses a lease store.</summary>
internal enum StoreAccessKind
{
    /// <summary>It reads or revokes locks, and leaves nothing of its own in the store.</summary>
    Inspect,

    /// <summary>It finds out whether a lock could be granted.</summary>
    Check,

    /// <summary>It takes a lock, and creates a lease file that does not exist.</summary>
    Lock,
}
