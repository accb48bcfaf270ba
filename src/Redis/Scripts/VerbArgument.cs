namespace LockActors.Redis.Scripts;

/// <summary>The arguments of the <see cref="LeaseVerbs"/>. Their Lua functions have parameters of the same names, as
/// in <c>if_missing</c>, and explain them. All times are in milliseconds.</summary>
internal enum VerbArgument
{
    // The lease, its first and last fencing token, and the text and the TTL of its fence record.
    Lease,
    Ttl,
    First,
    Last,
    Text,
    Retention,

    // The lease that a grant replaces, and the high-water mark.
    Old,
    OldLeft,
    OldEpoch,
    Mark,
    Short,

    // The conditions of an extension or a removal.
    IfMissing,
    IsReclaim,
    IsGranted,
    More,
    Longest,
    Former,
    MostLeft,
    Epoch,
    Unshared,
    Seen,

    // The wait queue, and other signals between processes.
    Ticket,
    Waited,
    Channel,
    Address,
    Key,
    Process,

    // Shared leases.
    Limit,
    Quotas,
    InUse,
    Shortens,
    HoldersLimit,

    // The copy of a lease to another master.
    Record,
    SeenFence,
    Journal,
    Version,
    Early,
}
