namespace LockActors.Redis;

/// <summary>The signs that another Redis server may answer at a master's address.</summary>
internal enum ServerChangeSignal
{
    /// <summary>A connection was lost or restored, or another server was found to be the master.</summary>
    Reconnected,

    /// <summary>A server has changed its role, without any connection closing.</summary>
    RoleChanged,

    /// <summary>A connection was given up, because it mixed up replies.</summary>
    Abandoned,
}
