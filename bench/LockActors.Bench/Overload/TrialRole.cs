using LockActors.Actors;
using LockActors.Bench.Processes;
using LockActors.Client;
using LockActors.Redis;
using StackExchange.Redis;

namespace LockActors.Bench.Overload;

/// <summary>The process that runs a <see cref="Trial"/>. It is also compiled against earlier releases.</summary>
internal static class TrialRole
{
    /// <summary>The first argument of such a process. The second is its <see cref="Trial"/>.</summary>
    public const string Command = "trial";

    public static async Task RunAsync(Trial trial)
    {
        if (trial.Kind == TrialKind.BurstInProcess)
        {
            var store = RedisLeaseStores.Create(new RedisLeaseOptions { Masters = trial.Masters });
            await using var client = new LockClient(new LocalLockService(new LocalLockOptions { Store = store }));
            await ServeAsync(step => BurstLoad.FromTasksAsync(client, step.Count));
            return;
        }

        await using var silos = new LocalSilos();
        await silos.StartAsync(trial.Kind is TrialKind.Overload or TrialKind.HungSilo ? 2 : 1, trial.Masters);
        await using var cluster =
            trial.Kind == TrialKind.HungShard ? await ConnectionMultiplexer.ConnectAsync(trial.Masters[0]) : null;
        await ServeAsync(step => trial.Kind switch
        {
            TrialKind.Overload => OverloadLoad.RunAsync(silos, step),
            TrialKind.HungShard => HangLoad.OnShardsAsync(silos, cluster!, step),
            TrialKind.HungSilo => HangLoad.OnSilosAsync(silos, step),
            _ => BurstLoad.FromGrainsAsync(silos, step.Count),
        });
    }

    private static Task ServeAsync(Func<Step, Task<Outcome>> measure) =>
        Serving.RunAsync<Step>(Usage.Now(), async step => await measure(step));
}
