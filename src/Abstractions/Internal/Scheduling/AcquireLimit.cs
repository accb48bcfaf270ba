namespace LockActors;

/// <summary>The rule that decides whether an <see cref="AcquireGate"/> may start another call. It limits how long calls
/// queue, not how many are in flight, because a call that waits for the network or for a hung node loads nothing.
/// </summary>
/// <remarks>
/// <para>The limit is a base, plus the calls that were answered within the last 200 ms. By Little's law, a
/// queue of that length drains in about that time, whether it is in the thread pool, a silo or a store. While
/// distance and not a queue holds the calls up, the limit doubles with each round trip. The rule needs no estimate of
/// the minimum latency, which a cold start or a mix of near and distant nodes would falsify.</para>
/// <para>A call no longer counts once it is older than every recent answer took, and a call that started no earlier
/// has been answered. A node that is only overloaded keeps answering, however late, so its queue still counts.</para>
/// <para>This type is not thread-safe. It reads the clock only while many calls are in flight.</para>
/// </remarks>
/// <param name="baseLimit">The limit without recent answers.</param>
/// <param name="stallTimeout">How long a call counts if no later call is answered.</param>
internal sealed class AcquireLimit(TimeProvider time, int baseLimit, TimeSpan stallTimeout)
{
    /// <summary>The most calls in flight, including hung ones, as a multiple of the base limit.</summary>
    public const int CeilingFactor = 128;

    /// <summary>The start of a call that is not timed. Such a call always counts.</summary>
    private const long Untimed = -1;

    /// <summary>Calls are timed once this fraction of the base limit is in flight.</summary>
    private const int UntimedDivisor = 8;

    /// <summary>How many slices an answer is recent for, which is also the tolerated queueing delay.</summary>
    private const int WindowSlices = 10;

    /// <summary>An answer that took longer than this many slices is late.</summary>
    private const int LateSlices = 2 * WindowSlices;

    /// <summary>A call that is this many slices old never counts.</summary>
    private const int KeptSlices = 256;

    /// <summary>The resolution of all times.</summary>
    public static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(20);

    private readonly long _stallSlices = stallTimeout.Ticks / Slice.Ticks;

    /// <summary>The timed calls in flight, in a ring that is indexed by the slice of their start.</summary>
    private readonly int[] _started = new int[KeptSlices];

    /// <summary>The recent answers, in a ring that is indexed by the slice of their arrival.</summary>
    private readonly Answers[] _answers = new Answers[WindowSlices];

    private long? _origin;
    private long _now;
    private long _latestAnsweredStart = Untimed;
    private int _inFlight;
    private int _untimed;

    /// <summary>Starts a call if the limit allows it.</summary>
    /// <param name="start">The value to pass to <see cref="End"/>.</param>
    public bool TryStart(out long start)
    {
        start = Untimed;
        if (_inFlight < baseLimit / UntimedDivisor)
        {
            _untimed++;
            _inFlight++;
            return true;
        }

        ReadClock();
        if (_inFlight >= baseLimit && !HasRoomAboveBase())
        {
            return false;
        }

        start = _now;
        _started[_now % KeptSlices]++;
        _inFlight++;
        return true;
    }

    /// <summary>Ends a call.</summary>
    public void End(long start, CallEnding ending)
    {
        _inFlight--;
        if (start == Untimed)
        {
            _untimed--;
            return;
        }

        ReadClock();
        var latency = _now - start;
        if (latency < KeptSlices)
        {
            _started[start % KeptSlices]--;
        }

        if (ending == CallEnding.Answered || (ending == CallEnding.MayHaveWaited && latency < WindowSlices))
        {
            ref var answers = ref _answers[_now % WindowSlices];
            answers = answers.Plus(new(1, latency > LateSlices ? 1 : 0, latency));
            _latestAnsweredStart = Math.Max(_latestAnsweredStart, start);
        }
    }

    private bool HasRoomAboveBase()
    {
        Answers recent = default;
        foreach (var answers in _answers)
        {
            recent = recent.Plus(answers);
        }

        // The prompt answers of one node do not show that another, which answers late, can serve more.
        var limit = baseLimit + (recent.Late > 0 ? recent.Late : recent.Count);
        return _inFlight < baseLimit * CeilingFactor && CountQueued(recent.LongestLatency) < limit;
    }

    /// <summary>Counts the calls in flight that may be in a queue, which excludes hung ones.</summary>
    private int CountQueued(long longestLatency)
    {
        var overdueBefore = _now - longestLatency - 1;
        var notOvertakenFrom = Math.Max(_latestAnsweredStart + 1, _now - _stallSlices + 1);
        var oldestKept = Math.Max(0, _now - KeptSlices + 1);
        var count = _untimed;
        for (var slice = Math.Max(Math.Min(overdueBefore, notOvertakenFrom), oldestKept); slice <= _now; slice++)
        {
            count += _started[slice % KeptSlices];
        }

        return count;
    }

    /// <summary>Moves to the current slice, and clears the entries of the rings that it reuses.</summary>
    private void ReadClock()
    {
        var timestamp = time.GetTimestamp();
        var now = time.GetElapsedTime(_origin ??= timestamp, timestamp).Ticks / Slice.Ticks;
        for (var slice = Math.Max(_now, now - KeptSlices) + 1; slice <= now; slice++)
        {
            _started[slice % KeptSlices] = 0;
            _answers[slice % WindowSlices] = default;
        }

        _now = Math.Max(_now, now);
    }

    /// <summary>A summary of answers. The latency is in slices.</summary>
    private readonly record struct Answers(int Count, int Late, long LongestLatency)
    {
        public Answers Plus(Answers other) =>
            new(Count + other.Count, Late + other.Late, Math.Max(LongestLatency, other.LongestLatency));
    }
}
