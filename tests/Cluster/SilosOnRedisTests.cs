namespace LockActors.Cluster;

/// <summary>The tests that share the cluster with leases in Redis.</summary>
[CollectionDefinition(Name)]
public sealed class SilosOnRedisTests : ICollectionFixture<SilosOnRedis>
{
    public const string Name = "Silos on Redis";
}
