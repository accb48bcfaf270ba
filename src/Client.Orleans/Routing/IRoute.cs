using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>A way to one silo with lock grains, its <em>entry</em>. All of its messages pass the same gateway and the
/// same part of the grain directory, so a ping that is answered shows that the whole way works.</summary>
internal interface IRoute
{
    /// <summary>The standby service of the entry.</summary>
    ISiloStandbyGrain Entry { get; }

    /// <summary>Lets the entry ping the other silos.</summary>
    /// <exception cref="NotSupportedException">The cluster cannot use such a route now.</exception>
    Task<ClusterSurvey> SurveyAsync();

    /// <summary>Returns a grain whose calls take this route.</summary>
    /// <param name="silo">The silo of a standby grain; null for a lock's own grain, or for the entry.</param>
    T Reach<T>(GrainType type, string key, SiloAddress? silo)
        where T : IAddressable;
}
