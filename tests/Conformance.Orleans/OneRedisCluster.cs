namespace LockActors.Conformance.Orleans;

/// <summary>Silos that keep leases in one Redis.</summary>
public sealed class OneRedisCluster() : ClusterFixture(masters: 1)
{
    /// <inheritdoc/>
    protected override bool CallsFromAGrain => true;
}
