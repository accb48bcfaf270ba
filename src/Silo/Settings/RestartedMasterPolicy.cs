namespace LockActors.Silo.Settings;

/// <summary>When a recently restarted Redlock master votes again.</summary>
internal enum RestartedMasterPolicy
{
    /// <summary>It may not vote, because it may have lost leases.</summary>
    Exclude = 0,

    /// <summary>It may vote, because it persists every write or losing leases is acceptable.</summary>
    Allow = 1,

    /// <summary>It may vote once it has been given the leases of the other masters.</summary>
    CatchUp = 2,
}
