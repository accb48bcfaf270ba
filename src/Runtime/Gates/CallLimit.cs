namespace LockActors;

/// <summary>The rule that decides whether an <see cref="AcquireGate"/> or a <see cref="RenewalGate"/> may start
/// another call. It limits the calls that queue, not those in flight, because a call that waits for the network or for
/// a hung node loads nothing.</summary>
/// <remarks>
/// <para>The limit is a base, plus twice the calls that are on the network. By Little's law, those are the rate of
/// answers times the round trip without queueing. On a busy processor, the queue therefore stays near the base, and a
/// burst to a distant node grows with each round trip.</para>
/// <para>A call no longer counts once it is older than every recent answer took, and a call that started no earlier
/// has been answered.</para>
/// <para>This type is not thread-safe.</para>
/// </remarks>
/// <param name="baseLimit">The limit without recent answers.</param>
/// <param name="stallTimeout">How long a call counts at most, unless the process is behind.</param>
/// <param name="isBehind">Whether this process is behind with its own work. Late calls then wait in this process, and
/// more calls would delay them further, together with the renewals. Default: never.</param>
internal sealed class CallLimit(TimeProvider time, int baseLimit, TimeSpan stallTimeout, Func<bool>? isBehind = null)
{
    /// <summary>The most calls in flight, including hung ones, as a multiple of the base limit.</summary>
    public const int CeilingFactor = 128;

    /// <summary>How many slices an answer is recent for.</summary>
    private const int WindowSlices = 10;

    /// <summary>The resolution with which calls and answers are counted.</summary>
    public static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(20);

    /// <summary>A longer round trip may be that of a cold start, and raises the limit no further.</summary>
    private static readonly TimeSpan LongestRoundTrip = TimeSpan.FromMilliseconds(50);

    /// <summary>The calls that have not stalled, in a ring that is indexed by the slice of their start.</summary>
    private readonly int[] _started = new int[stallTimeout.Ticks / Slice.Ticks];

    /// <summary>The recent answers, in a ring that is indexed by the slice of their arrival.</summary>
    private readonly Answers[] _answers = new Answers[WindowSlices];

    private MinimumLatency _roundTrip = new();
    private long? _origin;
    private long _slice;
    private long _latestAnsweredStart = -1;
    private int _inFlight;

    /// <summary>What the probe returned in this slice. The calls that it admits must not change its result.</summary>
    private bool? _isBehind;

    /// <summary>Starts a call if the limit allows it.</summary>
    /// <param name="start">The value to pass to <see cref="End"/>.</param>
    /// <param name="ignoresLimit">Whether the call starts in any case. It then counts like any other.</param>
    public bool TryStart(out TimeSpan start, bool ignoresLimit = false)
    {
        start = ReadClock();
        if (!ignoresLimit && _inFlight >= baseLimit && !HasRoomAboveBase())
        {
            return false;
        }

        if (_inFlight < baseLimit / 2)
        {
            _roundTrip.OnQuiet(start);
        }

        _started[_slice % _started.Length]++;
        _inFlight++;
        return true;
    }

    /// <summary>Ends a call.</summary>
    public void End(TimeSpan start, LimitedCallOutcome ending)
    {
        var now = ReadClock();
        var startSlice = start.Ticks / Slice.Ticks;
        var slices = _slice - startSlice;
        _inFlight--;
        if (slices < _started.Length)
        {
            _started[startSlice % _started.Length]--;
        }

        if (ending == LimitedCallOutcome.Answered)
        {
            _roundTrip.Add(now - start);
        }

        if (ending == LimitedCallOutcome.Answered
            || (ending == LimitedCallOutcome.MayHaveWaited && slices < WindowSlices))
        {
            ref var answers = ref _answers[_slice % WindowSlices];
            answers = answers.Plus(new(1, slices));
            _latestAnsweredStart = Math.Max(_latestAnsweredStart, startSlice);
        }
    }

    private bool HasRoomAboveBase()
    {
        Answers recent = default;
        foreach (var answers in _answers)
        {
            recent = recent.Plus(answers);
        }

        var roundTrip = Math.Min((_roundTrip.Value ?? TimeSpan.Zero).Ticks, LongestRoundTrip.Ticks);
        var limit = baseLimit + (2 * roundTrip * recent.Count / (WindowSlices * Slice.Ticks));
        return _inFlight < baseLimit * CeilingFactor && CountQueued(recent.LongestLatency) < limit;
    }

    /// <summary>Counts the calls in flight that may be in a queue, which excludes hung ones.</summary>
    private int CountQueued(long longestLatency)
    {
        var notHungFrom = Math.Min(_slice - longestLatency - 1, _latestAnsweredStart + 1);
        var notStalledFrom = Math.Max(0, _slice - _started.Length + 1);
        if (notHungFrom < notStalledFrom && (_isBehind ??= isBehind?.Invoke()) == true)
        {
            return _inFlight;
        }

        var count = 0;
        for (var slice = Math.Max(notHungFrom, notStalledFrom); slice <= _slice; slice++)
        {
            count += _started[slice % _started.Length];
        }

        return count;
    }

    /// <summary>Moves to the current slice, and clears the entries of the rings that it reuses.</summary>
    /// <returns>The time since the first call.</returns>
    private TimeSpan ReadClock()
    {
        var timestamp = time.GetTimestamp();
        var now = time.GetElapsedTime(_origin ??= timestamp, timestamp);
        var current = now.Ticks / Slice.Ticks;
        var longestRing = Math.Max(_started.Length, WindowSlices);
        for (var slice = Math.Max(_slice, current - longestRing) + 1; slice <= current; slice++)
        {
            _started[slice % _started.Length] = 0;
            _answers[slice % WindowSlices] = default;
        }

        _isBehind = current == _slice ? _isBehind : null;
        _slice = current;
        return now;
    }

    /// <summary>A summary of answers. The latency is in slices.</summary>
    private readonly record struct Answers(int Count, long LongestLatency)
    {
        public Answers Plus(Answers other) =>
            new(Count + other.Count, Math.Max(LongestLatency, other.LongestLatency));
    }
}
