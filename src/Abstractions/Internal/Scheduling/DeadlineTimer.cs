using System.Diagnostics.CodeAnalysis;

namespace LockActors;

/// <summary>Many deadlines on one timer, one for each owner. An owner that needs its deadline no more takes it out, so
/// that nothing is kept alive for the moment that it waited for.</summary>
/// <typeparam name="T">Whose deadlines they are.</typeparam>
internal sealed class DeadlineTimer<T> : IDisposable
    where T : class, IDeadlineOwner
{
    private readonly Lock _gate = new();
    private readonly DeadlineHeap<T> _heap = new();
    private readonly TimeProvider _time;
    private readonly Action<T, TimeSpan> _reach;
    private readonly Action<Exception> _onFailure;
    private readonly Action? _reachedAll;
    private readonly ITimer _timer;

    private TimeSpan _setFor = TimeSpan.MaxValue;
    private bool _disposed;

    /// <param name="time">The clocks.</param>
    /// <param name="reach">Called at or after a deadline, outside any lock; must not block. The owner may have set
    /// another one meanwhile.</param>
    /// <param name="onFailure">Told of a callback that threw; later ones are called all the same.</param>
    /// <param name="reachedAll">Called when all that were due have been reached; must not block. Default:
    /// null.</param>
    public DeadlineTimer(
        TimeProvider time, Action<T, TimeSpan> reach, Action<Exception> onFailure, Action? reachedAll = null)
    {
        _onFailure = onFailure;
        _reachedAll = reachedAll;
        _time = time;
        _reach = reach;
        _timer = CreateTimer(time);
    }

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _heap.Count;
            }
        }
    }

    /// <summary>Sets the deadline of an owner, in place of the one that it had.</summary>
    public void Set(T owner, TimeSpan due)
    {
        lock (_gate)
        {
            if (!_disposed)
            {
                _heap.Set(owner, due);
                SetTimer();
            }
        }
    }

    /// <summary>Takes out the deadline of an owner, if it has one.</summary>
    public void Remove(T owner)
    {
        lock (_gate)
        {
            _heap.Remove(owner);
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _disposed = true;
            _heap.Clear();
        }

        _timer.Dispose();
    }

    private ITimer CreateTimer(TimeProvider time) => ReferenceEquals(time, TimeProvider.System)
        ? TimerThread.CreateTimer(static state => ((DeadlineTimer<T>)state!).ReachDue(), this)
        : BackgroundWork.Detach(() => time.CreateTimer(
            static state => ((DeadlineTimer<T>)state!).ReachDue(),
            this,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan));

    private void ReachDue()
    {
        lock (_gate)
        {
            _setFor = TimeSpan.MaxValue;
        }

        // On a timer's thread: a callback that throws must cost neither the process nor the deadlines after it.
        while (TakeDue(out var owner, out var due))
        {
            try
            {
                _reach(owner, due);
            }
            catch (Exception error)
            {
                BackgroundWork.Report(error, _onFailure);
            }
        }

        if (_reachedAll is not null)
        {
            BackgroundWork.Guard(_reachedAll, _onFailure);
        }

        lock (_gate)
        {
            SetTimer();
        }
    }

    private bool TakeDue([NotNullWhen(true)] out T? owner, out TimeSpan due)
    {
        lock (_gate)
        {
            if (_heap.TryPeek(out owner, out due) && due <= _time.Monotonic())
            {
                _heap.Remove(owner);
                return true;
            }

            owner = null;
            return false;
        }
    }

    private void SetTimer()
    {
        if (_disposed || !_heap.TryPeek(out _, out var due) || due >= _setFor)
        {
            return;
        }

        _setFor = due;
        var wait = due - _time.Monotonic();

        // System timers cut off parts of a millisecond and would fire too early.
        var milliseconds = Math.Clamp(Math.Ceiling(wait.TotalMilliseconds), 0, int.MaxValue);
        _timer.Change(TimeSpan.FromMilliseconds(milliseconds), Timeout.InfiniteTimeSpan);
    }
}

/// <summary>What can have a deadline in one <see cref="DeadlineTimer{T}"/>.</summary>
internal interface IDeadlineOwner
{
    /// <summary>Where the deadline stands; zero for none. Belongs to the deadlines, under their lock.</summary>
    int DeadlinePlace { get; set; }
}
