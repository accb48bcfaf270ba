namespace LockActors.Redis;

/// <summary>Where the address of a master sends the scripts of different keys.</summary>
internal enum KeyRouting
{
    /// <summary>The server cannot be identified, or it is a Redis Cluster, whose client routes by itself.</summary>
    Unknown = 0,

    OneServer,

    /// <summary>A proxy spreads the keys over several servers.</summary>
    Sharded,
}
