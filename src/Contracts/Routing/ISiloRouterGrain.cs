namespace LockActors.Contracts;

/// <summary>The routing service of a silo with lock grains. It is the same grain as the
/// <see cref="ISiloStandbyGrain"/>, also on a silo without standbys.</summary>
/// <remarks>Call filters do not see these calls, so none of them may read or change a lock. They do see a relayed call,
/// at its target. Call it only if the cluster <see cref="ClusterFeatures.CanRelay"/>.</remarks>
[Alias("LockActors.ISiloRouterGrain")]
[GrainInterfaceType(InterfaceType)]
internal interface ISiloRouterGrain : IGrainWithStringKey
{
    /// <summary>Its name in a silo's manifest.</summary>
    const string InterfaceType = "lockactors.router";

    /// <summary>Pings the other silos.</summary>
    [Alias("Survey")]
    Task<ClusterSurvey> SurveyAsync();

    /// <summary>Makes a call for a process that cannot reach its target, or would not get the reply.</summary>
    /// <returns>The call's result.</returns>
    [Alias("Relay")]
    Task<object?> RelayAsync(RelayedCall call);

    /// <summary>Whether the silo reaches its lease store.</summary>
    /// <param name="mustRead">False trusts the last store call, if that has succeeded.</param>
    [Alias("ReachesStore")]
    [ResponseTimeout("00:00:05")]
    Task<bool> ReachesStoreAsync(bool mustRead);

    /// <summary>Looks for the test lease with which another silo compares their stores.</summary>
    /// <returns>Null if the key is not that of a test lease, or if the grain is not on the silo of its key.</returns>
    [Alias("FindTestLease")]
    Task<LeaseSighting?> FindTestLeaseAsync(string key, Guid leaseId);
}
