namespace LockActors.Redis.Redlock;

/// <summary>The outcome of one attempt to repair a lock on a master.</summary>
internal enum RepairOutcome
{
    /// <summary>Nothing is left to do.</summary>
    Complete,

    /// <summary>The lock must be read again.</summary>
    Incomplete,

    /// <summary>The master did not answer.</summary>
    Unreachable,
}
