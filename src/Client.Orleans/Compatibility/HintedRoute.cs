using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>A route to the standby grains of release 0.9, whose silos relay no calls.</summary>
/// <remarks>A standby must keep the lock's key for the call filters, so its id gets another hash code, which chooses
/// the gateway. That code also depends on the target, because silos cache where they have placed each id.</remarks>
internal sealed class HintedRoute(StandbyReferences grains, GatewayBuckets buckets) : IRoute
{
    private readonly int _bucket = Random.Shared.Next(buckets.Count);

    public ISiloStandbyGrain Entry =>
        field ??= grains.Get<ISiloStandbyGrain>(IdOf(LockGrainTypes.SiloStandbyType, "0", silo: null));

    public bool Relays => false;

    /// <summary>Finds a silo that keeps a process from using such routes. One without lock grains looks standbys up in
    /// the grain directory, which may hang. So it can neither call them, nor be a client's gateway to them.</summary>
    /// <param name="self">Null for a client.</param>
    public static SiloAddress? FindObstacle(ClusterFeatures cluster, SiloAddress? self) =>
        cluster.Hosts.Union(self is null ? cluster.Callers : [self]).Except(cluster.Standbys).FirstOrDefault();

    public async Task<ClusterSurvey> SurveyAsync() =>
        await Entry.FindSilentSilosAsync().ConfigureAwait(false) is { } silent
            ? new() { Silent = silent }
            : throw new NotSupportedException("The cluster has no standbys now.");

    public T Reach<T>(GrainType type, string key, SiloAddress? silo)
        where T : IAddressable => grains.GetOn<T>(silo!, IdOf(type, key, silo));

    private GrainId IdOf(GrainType type, string key, SiloAddress? silo)
    {
        var bytes = IdSpan.UnsafeGetArray(IdSpan.Create(key));
        var first = HashCode.Combine(key, silo);
        return buckets.FindIn(_bucket, number => new(type, IdSpan.UnsafeCreate(bytes, first + number)));
    }
}
