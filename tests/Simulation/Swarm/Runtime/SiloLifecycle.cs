namespace LockActors.Simulation.Swarm;

/// <summary>Starts the services of a silo stage by stage, and stops them in the reverse order.</summary>
internal sealed class SiloLifecycle : ISiloLifecycle, IDisposable
{
    private readonly List<(int Stage, ILifecycleObserver Observer)> _observers = [];

    public int HighestCompletedStage => throw new NotSupportedException();

    public int LowestStoppedStage => throw new NotSupportedException();

    private IEnumerable<IEnumerable<ILifecycleObserver>> Stages => _observers.OrderBy(static each => each.Stage)
        .GroupBy(static each => each.Stage, static each => each.Observer);

    public IDisposable Subscribe(string observerName, int stage, ILifecycleObserver observer)
    {
        _observers.Add((stage, observer));
        return this;
    }

    public async Task StartAsync()
    {
        foreach (var stage in Stages)
        {
            await Task.WhenAll(stage.Select(static observer => observer.OnStart(CancellationToken.None)));
        }
    }

    public async Task StopAsync()
    {
        foreach (var stage in Stages.Reverse())
        {
            await Task.WhenAll(stage.Select(static observer => observer.OnStop(CancellationToken.None)));
        }
    }

    /// <summary>Only an observer that has nothing to stop unsubscribes, so it can stay.</summary>
    void IDisposable.Dispose()
    {
    }
}
