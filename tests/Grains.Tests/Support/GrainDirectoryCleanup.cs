using Microsoft.Extensions.Hosting;

namespace LockActors.Grains.Tests;

/// <summary>Stops the grain directory of a silo that was killed or whose start failed halfway, when its host is
/// disposed of. Otherwise it would spin on a whole core until the test process exits. A real server exits in both
/// cases.</summary>
/// <remarks>Register it last, so that it is disposed of first. Stopping the whole lifecycle would hang.</remarks>
internal sealed class GrainDirectoryCleanup : IHostedService, IDisposable
{
    private readonly RecordingLifecycle _directory = new();
    private bool _hasStarted;

    public GrainDirectoryCleanup(IEnumerable<ILifecycleParticipant<ISiloLifecycle>> participants)
    {
        foreach (var participant in participants.Where(IsDirectory))
        {
            participant.Participate(_directory);
        }
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _hasStarted = true;
        return Task.CompletedTask;
    }

    /// <summary>A silo that shuts down gracefully stops its directory itself.</summary>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        if (_hasStarted && !cancellationToken.IsCancellationRequested)
        {
            _directory.Observers.Clear();
        }

        return Task.CompletedTask;
    }

    public void Dispose() => _directory.Observers.ForEach(static observer => observer.OnStop(new(canceled: true)));

    private static bool IsDirectory(object participant) =>
        participant.GetType().Name is "LocalGrainDirectory" or "DistributedGrainDirectory";

    private sealed class RecordingLifecycle : ISiloLifecycle
    {
        public List<ILifecycleObserver> Observers { get; } = [];

        public int HighestCompletedStage => 0;

        public int LowestStoppedStage => 0;

        public IDisposable Subscribe(string observerName, int stage, ILifecycleObserver observer)
        {
            Observers.Add(observer);
            return default(CancellationTokenRegistration);
        }
    }
}
