using System.Collections.Concurrent;

namespace LockActors.Client;

/// <summary>The services, jobs, elections and runs that will need the transport to release their locks.</summary>
/// <remarks>It releases nothing. Each holder does that itself, after its work has ended.</remarks>
internal sealed class RunningWork
{
    private readonly ConcurrentDictionary<Entry, Kind> _entries = new();

    private enum Kind
    {
        Other,
        Service,
        ManualRun,
    }

    /// <summary>Whether a <see cref="Hosting.LockBackgroundService"/> is running.</summary>
    public bool HasServices => _entries.Values.Contains(Kind.Service);

    /// <summary>Whether a job is running on demand.</summary>
    public bool HasManualRuns => _entries.Values.Contains(Kind.ManualRun);

    /// <summary>Returns the work of a client's transport; null if that outlives all hosted services.</summary>
    public static RunningWork? Of(ILockClient client) =>
        client.Find<LockClient>()?.Service.Find<IStopsWithHost>()?.Work;

    /// <summary>Registers work until the result is disposed of. Returns null if the client's transport outlives all
    /// hosted services.</summary>
    /// <param name="stop">Asks the work to end. Null if only its caller may end it.</param>
    /// <param name="cancellationToken">The token with which its caller ends the work.</param>
    public static IDisposable? Register(
        ILockClient client, Action? stop, CancellationToken cancellationToken = default) =>
        Add(client, stop, Kind.Other, cancellationToken);

    /// <summary>Registers a <see cref="Hosting.LockBackgroundService"/>; see <see cref="Register"/>.</summary>
    public static IDisposable? RegisterService(ILockClient client, CancellationToken stoppingToken) =>
        Add(client, stop: null, Kind.Service, stoppingToken);

    /// <summary>Registers a job's run on demand; see <see cref="Register"/>.</summary>
    public static IDisposable? RegisterManualRun(ILockClient client, Action? stop, CancellationToken jobStopping) =>
        Add(client, stop, Kind.ManualRun, jobStopping);

    private static Entry? Add(ILockClient client, Action? stop, Kind kind, CancellationToken cancellationToken)
    {
        if (Of(client) is not { } work)
        {
            return null;
        }

        var entry = new Entry(work, stop, cancellationToken);
        work._entries[entry] = kind;
        return entry;
    }

    /// <summary>Stops the work that can be stopped, and waits for all work that is ending.</summary>
    /// <param name="areCallersStopping">Whether the host stops all its services now. Otherwise a caller may cancel its
    /// work only after the transport has stopped, so that waiting for it would be futile.</param>
    public Task StopAsync(bool areCallersStopping) =>
        Task.WhenAll(_entries.Keys.Select(entry => entry.StopAsync(areCallersStopping)));

    private sealed class Entry(RunningWork work, Action? stop, CancellationToken cancellationToken) : IDisposable
    {
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task StopAsync(bool isCallerStopping)
        {
            if (stop is not null)
            {
                // On the thread pool, because the application's code may block.
                return Task.WhenAll(Task.Run(stop, CancellationToken.None), _ended.Task);
            }

            return isCallerStopping || cancellationToken.IsCancellationRequested ? _ended.Task : Task.CompletedTask;
        }

        public void Dispose()
        {
            work._entries.TryRemove(this, out _);
            _ended.TrySetResult();
        }
    }
}
