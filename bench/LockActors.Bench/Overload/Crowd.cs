using LockActors.Bench.Systems;

namespace LockActors.Bench.Overload;

/// <summary>Active grains that each run the same work, at the same moment.</summary>
internal sealed class Crowd
{
    private readonly TaskCompletionSource _start = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<Task> _work = [];

    /// <summary>Activates the grains, a few hundred at a time, so that their activation is not measured.</summary>
    public static async Task<Crowd> GatherAsync(IGrainFactory grains, int count, Func<Task> work)
    {
        var crowd = new Crowd();
        foreach (var some in Enumerable.Range(0, count).Chunk(500))
        {
            await Task.WhenAll(some.Select(_ => crowd.AddAsync(grains, work)));
        }

        return crowd;
    }

    public Task RunAsync()
    {
        _start.SetResult();
        return Task.WhenAll(_work);
    }

    private Task AddAsync(IGrainFactory grains, Func<Task> work)
    {
        var active = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _work.Add(WorkerGrain.StartAsync(grains, async () =>
        {
            active.SetResult();
            await _start.Task;
            await work();
        }));
        return active.Task;
    }
}
