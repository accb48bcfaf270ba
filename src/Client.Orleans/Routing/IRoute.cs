using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>A path to one silo with lock grains, its <em>entry</em>. All of its messages pass the same gateway and the
/// same partition of the grain directory, so an answered ping shows that the whole path works.</summary>
internal interface IRoute
{
    /// <summary>The standby service of the entry.</summary>
    ISiloStandbyGrain Entry { get; }

    /// <summary>Asks the entry to ping the other silos, and returns its findings.</summary>
    /// <exception cref="NotSupportedException">The cluster cannot use such a route now.</exception>
    Task<ClusterSurvey> SurveyAsync();

    /// <summary>Returns a grain whose calls take this route.</summary>
    /// <param name="silo">The silo that makes the call, such as that of a standby grain; null for the entry.</param>
    T Reach<T>(GrainType type, string key, SiloAddress? silo)
        where T : IAddressable;
}
