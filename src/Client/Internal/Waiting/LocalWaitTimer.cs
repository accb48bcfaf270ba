using LockActors.Monitoring;

namespace LockActors.Client;

/// <summary>Measures one caller's wait in a local queue, for the statistics of the lock service.</summary>
internal sealed class LocalWaitTimer
{
    private readonly ClientRuntime _runtime;
    private readonly LocalQueue _queue;
    private readonly LockKey _key;
    private readonly HolderName _waiter;
    private readonly LockMode _mode;
    private readonly TimeSpan _since;
    private readonly TimeSpan _heldAtStart;
    private readonly LocalBacklog? _backlog;
    private bool _isStopped;

    public LocalWaitTimer(ClientRuntime runtime, LocalQueue queue, in AcquireArguments call, HolderName waiter)
    {
        _runtime = runtime;
        _queue = queue;
        _key = call.Key;
        _waiter = waiter;
        _mode = call.Options.Mode;
        _since = runtime.Time.Monotonic();
        _heldAtStart = queue.TimeHeld(_since);
        _backlog = runtime.Reporter?.Add(runtime.Reporting, _key, this, call.Options.Context);
    }

    /// <summary>After <see cref="Stop"/>, completes when the service no longer shows this waiter as the only one of its
    /// client.</summary>
    public Task Hidden { get; private set; } = Task.CompletedTask;

    /// <summary>Describes the wait so far.</summary>
    public LocalWait Read(TimeSpan now) => new(_key, _waiter, _mode, LockEventKind.Queued, now - _since)
    {
        BehindHolder = _queue.TimeHeld(now) - _heldAtStart,
        Holder = _queue.Holder,
    };

    /// <summary>Reports the end of the wait, and returns its length. Later calls have no effect.</summary>
    public TimeSpan Stop(LockEventKind end)
    {
        if (_isStopped)
        {
            return TimeSpan.Zero;
        }

        _isStopped = true;
        var wait = Read(_runtime.Time.Monotonic()) with { End = end };
        var isKnownToActor = Record(wait);
        if (_backlog is not null)
        {
            Hidden = _runtime.Reporter!.Remove(_backlog, this, wait, isKnownToActor);
        }

        return wait.Waited;
    }

    private bool Record(in LocalWait wait)
    {
        try
        {
            return _runtime.Service.Find<ILocalWaitRecorder>()?.Record(wait) == true;
        }
        catch (Exception error)
        {
            // A metrics listener that throws must not cost the caller its slot or its handle.
            BackgroundWork.Report(error, _runtime.Log.BackgroundWorkFailed);
            return false;
        }
    }
}
