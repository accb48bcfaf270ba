using LockActors.Monitoring;

namespace LockActors.Actors.Monitoring;

/// <summary>A ring buffer of the numbered events of a process. It records only while a reader listens, and for a while
/// afterwards, so that a reader that reconnects misses nothing.</summary>
internal sealed class RecentEventLog(string source, TimeProvider time)
{
    /// <summary>How long recording continues after the last listener has left.</summary>
    public static readonly TimeSpan Afterwards = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly SequencedRingBuffer<(LockKey Key, HistoryEntry Entry)> _ring = new();

    /// <summary>The first sequence number after the last gap in the recording.</summary>
    private long _from = 1;
    private int _listeners;
    private TimeSpan _until;
    private volatile bool _isOn;

    /// <summary>Whether events are being recorded.</summary>
    public bool IsOn => _isOn;

    public string Source => source;

    public void Add(LockKey key, in HistoryEntry entry, TimeSpan now)
    {
        lock (_gate)
        {
            if (_listeners == 0 && now > _until)
            {
                _isOn = false;
                return;
            }

            _ring.Add((key, entry), out _);
        }
    }

    /// <summary>Adds a listener, and starts recording.</summary>
    public void Begin()
    {
        lock (_gate)
        {
            _listeners++;
            if (_isOn)
            {
                return;
            }

            // Skip one number, so that readers see a gap for the time without recording.
            _ring.Skip();
            _from = _ring.Last + 1;
            _isOn = true;
        }
    }

    public void End()
    {
        lock (_gate)
        {
            _listeners--;
            _until = time.Monotonic() + Afterwards;
        }
    }

    /// <summary>Reads the events after a sequence number.</summary>
    /// <param name="after">The last number that the reader has seen, or null to start at the newest event.</param>
    /// <param name="max">The maximum number of events.</param>
    /// <returns>The events, the number of the last one, and a lower bound of the number of missed events.</returns>
    public (List<LockEvent> Events, long Last, long Missed) Read(long? after, int max)
    {
        (LockKey Key, HistoryEntry Entry)[] found;
        long first;
        long missed;
        lock (_gate)
        {
            var last = _ring.Last;
            var seen = after is { } given && given <= last ? given : last;
            first = Math.Max(Math.Max(seen + 1, _from), _ring.Oldest);
            missed = Math.Max(0, Math.Min(first - 1, last) - seen);
            found = new (LockKey, HistoryEntry)[(int)Math.Clamp(last - first + 1, 0, max)];
            _ring.CopyTo(first, found);
        }

        var events = new List<LockEvent>(found.Length);
        foreach (var (key, entry) in found)
        {
            events.Add(entry.ToEvent(key, source, first + events.Count));
        }

        return (events, first + found.Length - 1, missed);
    }
}
