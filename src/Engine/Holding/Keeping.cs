namespace LockActors.Engine;

/// <summary>How long a client may keep a lease that has no holder.</summary>
internal enum Keeping
{
    None,

    /// <summary>For <see cref="KeptLease.Linger"/> after its grant.</summary>
    Briefly,
    UntilRecalled,
}
