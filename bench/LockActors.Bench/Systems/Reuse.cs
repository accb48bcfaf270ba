namespace LockActors.Bench.Systems;

/// <summary>How a LockActors client in the same process as its lock service reuses leases.</summary>
internal enum Reuse
{
    /// <summary>Local hand-off, which is the default.</summary>
    HandOff = 0,

    /// <summary><c>MaxLocalHandoffs = 0</c>.</summary>
    None,

    /// <summary><c>KeepIdle</c> of one second.</summary>
    Caching,
}
