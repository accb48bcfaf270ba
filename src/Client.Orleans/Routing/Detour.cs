using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Sends calls through a route that answers. While a silo is silent, each key is served by the silo that has
/// its actor, or else by its standby. Otherwise it is served by its grain.</summary>
internal sealed class Detour(IRoute route, ClusterSurvey cluster, TimeProvider time)
{
    private readonly KeyLocations _locations = new(keys => route.Entry.LocateAsync(keys), time);
    private readonly TimeSpan _begun = time.Monotonic();

    public IRoute Route => route;

    public ClusterSurvey Cluster => cluster;

    /// <summary>The silo that makes the calls of lock grains. Default: null, the route's entry.</summary>
    public SiloAddress? Relay { get; init; }

    public TimeSpan Age => time.Monotonic() - _begun;

    /// <summary>Whether more calls have been unanswered than <see cref="RepeatTurns"/> repeats concurrently.</summary>
    public bool HasBacklog { get; set; }

    /// <inheritdoc cref="KeyLocations.Forget"/>
    public void ForgetLocations() => _locations.Forget();

    /// <summary>Calls the grain or the standby of a lock.</summary>
    public async Task<T> CallAsync<TGrain, T>(LockKey key, Func<TGrain, ValueTask<T>> call, CallingGrain caller)
        where TGrain : IAddressable
    {
        var grain = cluster.UsesStandbys
            ? route.Reach<TGrain>(
                LockGrainTypes.StandbyType, key.Value, await _locations.OfAsync(key).ConfigureAwait(false))
            : route.Reach<TGrain>(LockGrainTypes.LockType, key.Value, Relay);
        return await caller.SendAsync(() => call(grain).AsTask()).ConfigureAwait(false);
    }

    /// <summary>Calls the grain that represents one silo.</summary>
    public async Task<T> CallSiloAsync<TGrain, T>(SiloAddress silo, string key, Func<TGrain, ValueTask<T>> call)
        where TGrain : IAddressable =>
        await call(route.Reach<TGrain>(LockGrainTypes.SiloStandbyType, key, silo)).ConfigureAwait(false);

    /// <summary>Splits a batch of renewals by the silos that serve its keys, and sends each part to its silo.</summary>
    /// <param name="silo">The silo that has last renewed them; null if it is unknown.</param>
    public async Task<RenewResult[]> RenewManyAsync(RenewCall[] calls, SiloAddress? silo)
    {
        if (cluster is { UsesStandbys: false, Silent: [] })
        {
            return await RenewalGrainOn(silo).RenewManyAsync(calls).ConfigureAwait(false);
        }

        var silos = await _locations.OfAsync(Array.ConvertAll(calls, static call => call.Key)).ConfigureAwait(false);
        var results = new RenewResult[calls.Length];
        var marked = calls.Select(call => call with { IsForStandby = cluster.UsesStandbys });
        await Task.WhenAll(marked.Index().GroupBy(call => silos[call.Index]).Select(async batch =>
        {
            var grain = RenewalGrainOn(batch.Key);
            var answers = await grain.RenewManyAsync([.. batch.Select(static call => call.Item)]).ConfigureAwait(false);
            foreach (var (call, answer) in batch.Zip(answers))
            {
                results[call.Index] = answer;
            }
        })).ConfigureAwait(false);
        return results;
    }

    private ILockRenewalGrain RenewalGrainOn(SiloAddress? silo) =>
        route.Reach<ILockRenewalGrain>(LockGrainTypes.SiloStandbyType, "0", silo);
}
