namespace LockActors;

/// <summary>How many renewals may be in flight above the base of a <see cref="RenewalGate"/>. A store that is merely
/// slow needs many, and answers them as fast as a few. So the headroom doubles with each round trip, until calls take
/// longer than they did without it. After a run of failures there is none for a while, because the queue may have
/// been too long already.</summary>
/// <remarks>This type is not thread-safe.</remarks>
internal sealed class RenewalHeadroom(int baseLimit, TimeProvider time)
{
    /// <summary>A latency above this multiple of the one without headroom is caused by queueing.</summary>
    private const double Tolerance = 1.25;

    /// <summary>The weight of one answer in the average latency.</summary>
    private const double Weight = 1.0 / 16;

    /// <summary>Headroom or failures below this part (1/8) of the base count as none.</summary>
    private const int NegligiblePart = 8;

    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(30);

    private TimeSpan _pausedUntil = TimeSpan.MinValue;
    private TimeSpan _usedAt = TimeSpan.MinValue;
    private TimeSpan _average;
    private TimeSpan _withoutHeadroom;

    /// <summary>The failures since the last answer.</summary>
    private int _failures;

    public int Calls { get; private set; }

    public void OnFailed()
    {
        // A few failures are no sign of a queue, which makes a whole round of calls time out.
        _failures++;
        if (_failures >= baseLimit / NegligiblePart)
        {
            (Calls, _failures, _pausedUntil) = (0, 0, time.Monotonic() + PauseAfterFailure);
        }
    }

    /// <param name="isNeeded">Whether further renewals wait.</param>
    public void OnAnswered(TimeSpan latency, bool isNeeded)
    {
        var now = time.Monotonic();
        _failures = 0;
        _average += (latency - _average) * Weight;
        _usedAt = Calls < baseLimit / NegligiblePart ? _usedAt : now;

        // A call that started soon after there was headroom may have queued behind the calls that used it.
        if (_usedAt < now - (2 * latency) || _average < _withoutHeadroom)
        {
            _withoutHeadroom = _average;
        }

        var mayGrow = isNeeded && now >= _pausedUntil;
        var change = latency > _withoutHeadroom * Tolerance ? -1 : mayGrow ? 1 : 0;
        Calls = Math.Clamp(Calls + change, 0, baseLimit * (CallLimit.CeilingFactor - 1));
    }
}
