namespace LockActors.Redis;

/// <summary>What a renewal does on a Redis that does not have the lease, in the words of the script.</summary>
internal enum MissingLeasePolicy
{
    /// <summary>Nothing: the lease is lost.</summary>
    Refuse = 0,

    /// <summary>Places it again: a majority of other masters has it, or it ran out early on a replica.</summary>
    Place = 1,

    /// <summary>Puts it back where Redis knows of no lease as late: then it forgot this one. A lease that was removed
    /// has left its fencing token there.</summary>
    PutBack = 2,
}
