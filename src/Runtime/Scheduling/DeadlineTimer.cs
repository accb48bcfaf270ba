using System.Diagnostics.CodeAnalysis;

namespace LockActors;

/// <summary>Multiplexes many deadlines, one for each owner, onto one timer. An owner removes a deadline that it no
/// longer needs, so that the timer does not keep it alive.</summary>
/// <typeparam name="T">The type of the deadlines' owners.</typeparam>
internal sealed class DeadlineTimer<T> : IDisposable
    where T : class, IDeadlineOwner
{
    private readonly Lock _gate = new();
    private readonly DeadlineHeap<T> _heap = new();
    private readonly TimeProvider _time;
    private readonly Action<T, TimeSpan> _reach;
    private readonly Action<Exception> _onFailure;
    private readonly Action? _reachedAll;
    private readonly TimerTarget<DeadlineTimer<T>> _target;
    private readonly ITimer _timer;

    private TimeSpan _setFor = TimeSpan.MaxValue;
    private bool _disposed;

    /// <param name="reach">Called at or after a deadline, outside any lock; must not block. The owner may have set a
    /// new deadline in the meantime.</param>
    /// <param name="onFailure">Called if a callback throws; the remaining callbacks still run.</param>
    /// <param name="reachedAll">Called after all due deadlines have been handled; must not block.</param>
    public DeadlineTimer(
        TimeProvider time, Action<T, TimeSpan> reach, Action<Exception> onFailure, Action? reachedAll = null)
    {
        _onFailure = onFailure;
        _reachedAll = reachedAll;
        _time = time;
        _reach = reach;
        _target = new(this);
        _timer = CreateTimer(time);
    }

    /// <summary>The number of deadlines. It is read without the lock, and may be stale at once.</summary>
    public int Count => _heap.Count;

    /// <summary>Returns the owners that have a deadline.</summary>
    public T[] Owners()
    {
        lock (_gate)
        {
            return _heap.Owners();
        }
    }

    /// <summary>Sets or replaces an owner's deadline.</summary>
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

    /// <summary>Removes an owner's deadline, if it has one.</summary>
    public void Remove(T owner)
    {
        lock (_gate)
        {
            _heap.Remove(owner);
            _target.KeepAlive(_heap.Count > 0);
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _disposed = true;
            _heap.Clear();
            _target.KeepAlive(false);
        }

        _timer.Dispose();
    }

    private static void OnTimer(object? target) => ((TimerTarget<DeadlineTimer<T>>)target!).Value?.ReachDue();

    private ITimer CreateTimer(TimeProvider time) => time.HasSystemTimers()
        ? TimerThread.CreateTimer(OnTimer, _target)
        : BackgroundWork.Detach(
            () => time.CreateTimer(OnTimer, _target, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan));

    private void ReachDue()
    {
        lock (_gate)
        {
            _setFor = TimeSpan.MaxValue;
        }

        // This runs on a timer thread: a callback that throws must not crash the process or skip the later deadlines.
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
        _target.KeepAlive(_heap.Count > 0);
        if (_disposed || !_heap.TryPeek(out _, out var due) || due >= _setFor)
        {
            return;
        }

        _setFor = due;
        var wait = due - _time.Monotonic();

        // System timers truncate fractions of a millisecond and would fire too early.
        var milliseconds = Math.Clamp(Math.Ceiling(wait.TotalMilliseconds), 0, int.MaxValue);
        _timer.Change(TimeSpan.FromMilliseconds(milliseconds), Timeout.InfiniteTimeSpan);
    }
}

/// <summary>An object that can have one deadline in one <see cref="DeadlineTimer{T}"/>.</summary>
internal interface IDeadlineOwner
{
    /// <summary>The index of the deadline in the heap; zero for none. Only the timer accesses it, under its
    /// lock.</summary>
    int DeadlinePlace { get; set; }
}
