namespace LockActors.TestKit;

/// <summary>The program that a <see cref="RedisServer"/> runs.</summary>
public enum RedisProduct
{
    /// <summary><c>redis-server</c>.</summary>
    Redis,

    /// <summary><c>valkey-server</c>.</summary>
    Valkey,

    /// <summary><c>garnet-server</c>, with scripts in transaction mode. It keeps no data, and logs no file.</summary>
    Garnet,
}
