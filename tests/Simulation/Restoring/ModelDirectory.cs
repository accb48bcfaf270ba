using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Simulation.Restoring;

/// <summary>Knows the silo of each key's grain, and sends a call to a standby while that silo fails.</summary>
internal sealed class ModelDirectory(RestoreSimulation run)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);

    private readonly Dictionary<LockKey, RestoringSilo> _silos = [];

    /// <returns>Null if the call has failed.</returns>
    public async Task<T?> CallAsync<T>(LockKey key, Func<LockActor, ValueTask<T>> call)
        where T : struct
    {
        var owner = OwnerOf(key);
        var silo = owner.IsFailing && run.HasStandbys ? run.Responsive.FirstOrDefault() ?? owner : owner;
        var answer = run.CallAsync(run.TrueTime, silo.Node, CallTimeout, ServeAsync);
        await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return answer.IsCompletedSuccessfully ? await answer : null;

        async Task<T?> ServeAsync()
        {
            if (silo.Status != SiloStatus.Active || (silo == owner ? OwnerOf(key) != silo : !silo.MayServeAsStandby))
            {
                return null;
            }

            var result = await call(silo == owner ? silo.GrainOf(key) : silo.StandbyOf(key));
            return silo == owner || silo.MayServeAsStandby ? result : null;
        }
    }

    /// <summary>Deactivates the grains of a silo.</summary>
    /// <param name="arrives">The probability that a grain's state reaches another silo.</param>
    public Task MigrateFromAsync(RestoringSilo silo, double arrives) => Task.WhenAll(silo.Table.Index.All().ToList()
        .Where(static actor => actor.Activation?.IsStandby != true)
        .Select(actor => MigrateAsync(silo, actor, run.Simulator.Chance(arrives))));

    private async Task MigrateAsync(RestoringSilo from, LockActor actor, bool arrives)
    {
        var key = actor.Key;
        _silos.Remove(key);
        var left = await from.Table.HandOverAsync(actor, CancellationToken.None);
        run.Trail?.Add($"{key}: leaves {from}{(arrives ? "" : ", and its state is lost")}");
        if (left is not null && arrives)
        {
            await run.DelayAsync(run.Simulator.Between(0, 0.5));
            var to = OwnerOf(key);
            to.Node.Run(() => run.Watch(ActivateAsync(to, key, left)));
        }
    }

    /// <summary>Replaces the actor of a standby, as <c>LockGrain.OnActivateAsync</c> does.</summary>
    private static async Task ActivateAsync(RestoringSilo silo, LockKey key, LeftKey left)
    {
        if (silo.Table.Find(key) is { Activation.IsStandby: true } previous)
        {
            await silo.Table.HandOverAsync(previous, CancellationToken.None);
        }

        silo.GrainOf(key).TakeOver(left);
    }

    private RestoringSilo OwnerOf(LockKey key)
    {
        if (_silos.GetValueOrDefault(key) is not { Status: not SiloStatus.Dead } silo)
        {
            var active = run.Silos.FindAll(static silo => silo.Status == SiloStatus.Active);
            _silos[key] = silo = active[run.Simulator.Random.Next(active.Count)];
        }

        return silo;
    }
}
