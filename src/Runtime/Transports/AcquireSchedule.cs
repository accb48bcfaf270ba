namespace LockActors;

/// <summary>Decides when an acquire is retried and when it gives up. It is given the time, and starts no timers.
/// </summary>
internal struct AcquireSchedule
{
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(1);

    private readonly LockRequest _request;
    private readonly RetryBackoff _pauses;
    private readonly TimeSpan _longestHold;
    private readonly TimeSpan _start;
    private readonly TimeSpan _waitUntil;
    private readonly TimeSpan _holdUntil;

    private bool _begun;
    private TimeSpan _sent;
    private TimeSpan _hold;
    private int _retries;

    /// <param name="longestHold">The maximum long-poll timeout of one attempt.</param>
    /// <param name="pauses">The backoff after failures.</param>
    /// <param name="start">The time of the first attempt.</param>
    public AcquireSchedule(LockRequest request, TimeSpan longestHold, RetryBackoff pauses, TimeSpan start)
    {
        _request = request;
        _pauses = pauses;
        _longestHold = longestHold;
        _start = start;
        _waitUntil = start + Smaller(request.Wait, LockRequest.WithoutEnd);
        _holdUntil = request.Hold is { } hold && hold < request.Wait ? start + hold : _waitUntil;
    }

    /// <summary>When the caller expects a reply: at the end of its long poll, or of its wait.</summary>
    public readonly TimeSpan AnswerBy => _holdUntil;

    /// <summary>Whether the latest attempt had time left to wait for the grant.</summary>
    public readonly bool HasWaited => _hold > TimeSpan.Zero;

    /// <summary>Returns the timing of the next attempt.</summary>
    public AcquireAttemptTiming Next(TimeSpan now)
    {
        _sent = now;
        _hold = Larger(Smaller(_longestHold, _holdUntil - now), TimeSpan.Zero);
        var first = !_begun;
        _begun = true;

        // Pass an invalid value on unchanged, so that the service rejects it.
        return first && _request.Hold is { } asked && asked < TimeSpan.Zero
            ? new AcquireAttemptTiming(_request.WaitedFor, asked)
            : new AcquireAttemptTiming(WaitedFor(_request, now - _start), _hold);
    }

    /// <summary>Returns the time waited so far, which may exceed the wait timeout.</summary>
    public readonly TimeSpan TotalWait(TimeSpan now) => _request.WaitedFor + (now - _start);

    /// <summary>Whether the wait timeout has elapsed.</summary>
    public readonly bool IsOver(TimeSpan now) => now >= _waitUntil;

    /// <summary>Whether the long-poll timeout has elapsed, so that "queued" is returned to the caller.</summary>
    public readonly bool IsHoldOver(TimeSpan now) => now >= _holdUntil;

    /// <summary>Returns the delay after a "queued" reply: zero, unless the service replied well before the long-poll
    /// timeout.</summary>
    public TimeSpan PauseAfterQueued(TimeSpan now)
    {
        _retries = 0;
        return now - _sent < _hold / 2 ? _pauses.Shortest : TimeSpan.Zero;
    }

    /// <summary>Returns the delay after a failure, or null if no time is left for a retry. The time that the request
    /// had waited before its first attempt counts too.</summary>
    public TimeSpan? PauseAfterFailure(TimeSpan now)
    {
        var waitedBefore = Larger(Smaller(_request.WaitedFor, _waitUntil - _start), TimeSpan.Zero);
        return _pauses.Pause(_retries++, Smaller(_waitUntil - waitedBefore, _holdUntil) - now);
    }

    /// <summary>Returns the time waited so far, capped just below the wait timeout so that the service still queues the
    /// request.</summary>
    public static TimeSpan WaitedFor(LockRequest request, TimeSpan elapsed) =>
        Larger(Smaller(request.WaitedFor + elapsed, request.Wait - Shortest), request.WaitedFor);

    private static TimeSpan Smaller(TimeSpan a, TimeSpan b) => a < b ? a : b;

    private static TimeSpan Larger(TimeSpan a, TimeSpan b) => a > b ? a : b;
}

/// <summary>The timing of one acquire attempt.</summary>
/// <param name="WaitedFor">How long the request has already waited, so that the service waits only for the
/// remainder.</param>
/// <param name="Hold">The long-poll timeout of the attempt.</param>
internal readonly record struct AcquireAttemptTiming(TimeSpan WaitedFor, TimeSpan Hold);
