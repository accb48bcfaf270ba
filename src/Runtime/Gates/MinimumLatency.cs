namespace LockActors;

/// <summary>The shortest latency of the last one to two periods, which estimates the round trip without queueing.
/// </summary>
/// <remarks>A period ends only while few calls are in flight. During an overload every latency includes the queue, and
/// would otherwise make room for a longer one.</remarks>
internal struct MinimumLatency()
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private TimeSpan _periodEnd = Period;
    private TimeSpan? _current;
    private TimeSpan? _previous;

    /// <summary>Null until a latency is known.</summary>
    public readonly TimeSpan? Value => _current is null || _previous < _current ? _previous : _current;

    public void Add(TimeSpan latency) => _current = _current < latency ? _current : latency;

    /// <summary>Notes that a call starts without a queue ahead of it.</summary>
    public void OnQuiet(TimeSpan now)
    {
        if (now >= _periodEnd && _current is not null)
        {
            _periodEnd = now + Period;
            _previous = _current;
            _current = null;
        }
    }
}
