using System.Collections.Concurrent;
using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Sends calls around silent silos and gateways. Each key is served by the silo that has its actor, or else by
/// its standby.</summary>
/// <param name="route">A route whose gateway answers.</param>
internal sealed class StandbyView(GatewayRoute route, SiloAddress[] silent)
{
    private readonly ConcurrentDictionary<LockKey, Task<SiloAddress[]>> _locations = new();

    public GatewayRoute Route => route;

    public SiloAddress[] Silent => silent;

    /// <summary>Forgets where keys are served, because their actors come and go.</summary>
    public void ForgetLocations() => _locations.Clear();

    public async Task<T> CallAsync<TState, T>(LockKey key, LockCall<TState, T> call, CallingGrain caller)
    {
        var silos = await _locations.GetOrAdd(key, key => LocateAsync([key.Value])).ConfigureAwait(false);
        var grain = route.GrainOn<ILockGrain>(silos[0], LockGrainTypes.StandbyType, key.Value);
        return await caller.SendAsync(() => call.Send(grain, call.State).AsTask()).ConfigureAwait(false);
    }

    /// <summary>Calls the grain that represents one silo.</summary>
    public async Task<T> CallSiloAsync<TGrain, T>(SiloAddress silo, string key, Func<TGrain, ValueTask<T>> call)
        where TGrain : IAddressable => silent.Contains(silo)
        ? throw new TimeoutException($"The silo {silo} is silent.")
        : await call(route.GrainOn<TGrain>(silo, LockGrainTypes.SiloStandbyType, key)).ConfigureAwait(false);

    /// <summary>Sends each silo its own renewals.</summary>
    /// <param name="silo">The silo that has last renewed them; null if it is unknown.</param>
    public async Task<RenewResult[]> RenewManyAsync(RenewCall[] calls, string? silo)
    {
        if (silent is [] && silo is not null)
        {
            return await RenewalGrainOn(SiloAddress.FromParsableString(silo)).RenewManyAsync(calls)
                .ConfigureAwait(false);
        }

        var silos = await LocateAsync(Array.ConvertAll(calls, static call => call.Key)).ConfigureAwait(false);
        var results = new RenewResult[calls.Length];
        var marked = calls.Select(static call => call with { IsForStandby = true });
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

    private ILockRenewalGrain RenewalGrainOn(SiloAddress silo) =>
        route.GrainOn<ILockRenewalGrain>(silo, LockGrainTypes.SiloStandbyType, "0");

    private Task<SiloAddress[]> LocateAsync(string[] keys) =>
        EmptyCallContext.Run(route.Entry.LocateAsync, keys).Observed();
}
