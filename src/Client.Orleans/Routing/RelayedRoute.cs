using System.Collections.Concurrent;
using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>A route whose entry makes each call on behalf of this process. Every request and every reply then passes
/// the gateway of one grain, whereas Orleans would send a reply through the gateway of the silo that answers.</summary>
/// <param name="entry">Any id of the standby service. Orleans chooses a gateway and a silo for it, and keeps both.
/// </param>
/// <param name="onRefused">Called if the cluster has a silo that cannot relay.</param>
internal sealed class RelayedRoute(StandbyReferences grains, GrainId entry, Action onRefused) : IRoute
{
    private readonly ConcurrentDictionary<SiloAddress, IGrainReferenceRuntime> _relays = new();

    public ISiloStandbyGrain Entry => field ??= grains.Get<ISiloStandbyGrain>(entry);

    private ISiloRouterGrain Router => field ??= grains.Get<ISiloRouterGrain>(entry);

    public async Task<ClusterSurvey> SurveyAsync()
    {
        try
        {
            if (await Router.SurveyAsync().ConfigureAwait(false) is { CanRelay: true } survey)
            {
                return survey;
            }
        }
        catch (TypeLoadException)
        {
            // A silo without the router's interface has joined, which this process's manifest does not show yet.
        }

        onRefused();
        throw new NotSupportedException("The cluster relays no calls now.");
    }

    public T Reach<T>(GrainType type, string key, SiloAddress? silo)
        where T : IAddressable => grains.Get<T>(
            GrainId.Create(type, key),
            _relays.GetOrAdd(silo ?? SiloAddress.Zero, _ => grains.CreateRelay(Router, silo)));
}
