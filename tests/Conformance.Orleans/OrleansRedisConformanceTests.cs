namespace LockActors.Conformance.Orleans;

/// <summary>The cases of stores on silos that keep leases in one Redis.</summary>
/// <param name="cluster">The cluster.</param>
public sealed class OrleansRedisConformanceTests(OneRedisCluster cluster)
    : OrleansStoreSuite(cluster), IClassFixture<OneRedisCluster>;
