namespace LockActors.Actors;

/// <summary>Lets the actors of free keys go: each when it has nothing left to remember, and the first of them for each
/// new one when there are too many. What becomes due together goes in small batches, so that a hundred thousand keys
/// that become free together hold nothing up.</summary>
/// <remarks>Safe to use from any thread. Calls actors and their host outside its lock.</remarks>
internal sealed class IdleActorEvictor : IDisposable
{
    /// <summary>How many free keys keep their actors: 500. An actor that stays for long costs the collector many times
    /// what making another one costs, and what it remembers can be left behind.</summary>
    public const int Capacity = 500;

    /// <summary>So many go at once, and the next ones after a pause.</summary>
    private const int AtOnce = 500;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private readonly PriorityQueue<LockActor, TimeSpan> _due = new();
    private readonly TimeProvider _time;
    private readonly Action<LockActor, TimeSpan> _retire;
    private readonly ITimer _timer;
    private TimeSpan _setFor = TimeSpan.MaxValue;
    private TimeSpan _notBefore;
    private bool _disposed;

    /// <summary>Begins with none.</summary>
    /// <param name="time">The clocks.</param>
    /// <param name="retire">Lets an actor go if its key is still free and was not taken since it was added with a
    /// moment. Must not block.</param>
    public IdleActorEvictor(TimeProvider time, Action<LockActor, TimeSpan> retire)
    {
        _time = time;
        _retire = retire;
        _timer = BackgroundWork.Detach(() => time.CreateTimer(
            static state => ((IdleActorEvictor)state!).RetireDue(),
            this,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan));
    }

    /// <summary>How many wait to go.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _due.Count;
            }
        }
    }

    /// <summary>An actor is free, and may go at a moment.</summary>
    /// <param name="actor">The actor.</param>
    /// <param name="due">The moment, on the monotonic clock.</param>
    public void Add(LockActor actor, TimeSpan due)
    {
        lock (_gate)
        {
            _due.Enqueue(actor, due);
            SetTimer();
        }
    }

    /// <summary>There is a new actor: where there are too many free ones, the least recently used of them go. Not
    /// within an actor's turn.</summary>
    public void MakeRoom()
    {
        // Two for one, so that what is beyond the capacity melts away.
        for (var i = 0; i < 2; i++)
        {
            LockActor? first;
            TimeSpan due;
            lock (_gate)
            {
                if (_due.Count <= Capacity || !_due.TryDequeue(out first, out due))
                {
                    return;
                }
            }

            _retire(first, due);
        }
    }

    /// <summary>Lets no more go.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _disposed = true;
        }

        _timer.Dispose();
    }

    private void RetireDue()
    {
        var batch = new List<(LockActor Actor, TimeSpan Due)>();
        lock (_gate)
        {
            var now = _time.Monotonic();
            _setFor = TimeSpan.MaxValue;
            _notBefore = now + Pause;
            while (batch.Count < AtOnce && _due.TryPeek(out var actor, out var due) && due <= now)
            {
                _due.Dequeue();
                batch.Add((actor, due));
            }
        }

        foreach (var (actor, due) in batch)
        {
            _retire(actor, due);
        }

        lock (_gate)
        {
            SetTimer();
        }
    }

    private void SetTimer()
    {
        if (_disposed || !_due.TryPeek(out _, out var due))
        {
            return;
        }

        due = due < _notBefore ? _notBefore : due;
        if (due >= _setFor)
        {
            return;
        }

        _setFor = due;
        var wait = Math.Ceiling((due - _time.Monotonic()).TotalMilliseconds);
        _timer.Change(TimeSpan.FromMilliseconds(Math.Max(wait, 0)), Timeout.InfiniteTimeSpan);
    }
}
