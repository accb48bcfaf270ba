using LockActors.Simulation.Stores;

namespace LockActors.Simulation.Restoring;

/// <summary>A silo's path to Redis, which has a fixed latency and can be cut.</summary>
internal sealed class RedisLink(RestoreSimulation run, Node silo) : IStoreLink
{
    private static readonly TimeSpan FailureLatency = TimeSpan.FromMilliseconds(250);

    public Node Node => silo;

    public bool IsCut { get; set; }

    public Task<T> CallAsync<T>(Func<T> call)
    {
        var answer = new TaskCompletionSource<T>();
        run.Simulator.After(RestoreSimulation.StoreLatency, () =>
        {
            var fails = IsCut || run.Redis.IsDown;
            var result = fails ? default! : call();
            silo.After(fails ? FailureLatency : RestoreSimulation.StoreLatency, () => answer.SetResult(result));
        });
        return answer.Task;
    }
}
