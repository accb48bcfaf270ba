using LockActors.Engine;
using LockActors.Monitoring;
using LockActors.Wire;

namespace LockActors.Actors.Monitoring;

/// <summary>The recent events of a key, with its hold and wait times. The key's actor owns it and writes within its
/// turn. <see cref="KeyHistories"/> keeps it while the key has no actor.</summary>
internal sealed class KeyHistory(HistoryBudget budget)
{
    /// <summary>The number of entries that do not count against the budget.</summary>
    private const int Free = 4;

    /// <summary>The initial capacity. A key that is used once has a grant and a release.</summary>
    private const int First = 2;

    /// <summary>Null while the durations can still be computed from the first entries.</summary>
    private Durations? _durations;
    private HistoryEntry[] _entries = new HistoryEntry[First];
    private int _count;
    private int _next;

    public void Add(in HistoryEntry entry)
    {
        if (_count == First)
        {
            _durations ??= DurationsOfEntries();
        }

        _durations?.Add(entry.Fact);
        if (_count == _entries.Length && _count < LockActivity.MaxEvents)
        {
            Grow(isRoutine: entry.Fact.Kind is LockEventKind.Granted or LockEventKind.Released);
        }

        _entries[_next] = entry;
        _next = _next + 1 == _entries.Length ? 0 : _next + 1;
        _count = Math.Min(_count + 1, _entries.Length);
    }

    public LockActivity Describe(LockKey key)
    {
        var events = new List<LockEvent>(_count);
        for (var i = 1; i <= _count; i++)
        {
            events.Add(_entries[(_next - i + _entries.Length) % _entries.Length].ToEvent(key));
        }

        var durations = _durations ?? DurationsOfEntries();
        return new LockActivity
        {
            Key = key.Value,
            Events = events,
            Hold = durations.HoldTime.Summarize(),
            Wait = durations.Wait.Summarize(),
            SuggestedTtl = durations.HoldTime.Count == 0 ? null : Suggest(durations.HoldsToCover.Percentile(0.999)),
        };
    }

    /// <summary>Returns the history's entries to the budget.</summary>
    public void Drop() => budget.GiveBack(Paid(_entries.Length));

    private Durations DurationsOfEntries()
    {
        var durations = new Durations();
        foreach (ref readonly var entry in _entries.AsSpan(0, _count))
        {
            durations.Add(entry.Fact);
        }

        return durations;
    }

    private static TimeSpan Suggest(TimeSpan longest)
    {
        var margin = Math.Max(TimeSpan.TicksPerSecond, longest.Ticks / 2);
        return TimeSpan.FromSeconds(Math.Ceiling((longest.Ticks + margin) / (double)TimeSpan.TicksPerSecond));
    }

    private static int Paid(int length) => Math.Max(0, length - Free);

    private void Grow(bool isRoutine)
    {
        var length = Math.Min(_entries.Length * 2, LockActivity.MaxEvents);
        if (!budget.TryTake(Paid(length) - Paid(_entries.Length), isRoutine))
        {
            return;
        }

        // The ring is full, so the oldest entry is at the next write position.
        var grown = new HistoryEntry[length];
        var tail = _entries.Length - _next;
        Array.Copy(_entries, _next, grown, 0, tail);
        Array.Copy(_entries, 0, grown, tail, _next);
        _next = _count;
        _entries = grown;
    }

    private sealed class Durations
    {
        /// <summary>The holds without a renewal. Null while that is all of them.</summary>
        private DurationHistogram? _unrenewed;

        /// <summary>The holds that a TTL should outlast. A renewed one counts only if there is no other.</summary>
        public DurationHistogram HoldsToCover => _unrenewed is { Count: > 0 } ? _unrenewed : HoldTime;

        public DurationHistogram HoldTime { get; } = new();

        public DurationHistogram Wait { get; } = new();

        public void Add(in Fact fact)
        {
            if (fact.Kind == LockEventKind.Granted)
            {
                Wait.Add(fact.Lasted);
            }
            else if (fact.Kind == LockEventKind.Released)
            {
                AddHold(fact.Lasted, fact.WasRenewed);
            }
        }

        private void AddHold(TimeSpan held, bool wasRenewed)
        {
            if (!wasRenewed)
            {
                _unrenewed?.Add(held);
            }
            else if (_unrenewed is null)
            {
                _unrenewed = new();
                _unrenewed.Add(HoldTime);
            }

            HoldTime.Add(held);
        }
    }
}

/// <summary>An event of a lock, with its time.</summary>
internal readonly record struct HistoryEntry(Fact Fact, long UnixMicroseconds)
{
    public LockEvent ToEvent(LockKey key, string source = "", long sequence = 0) => new()
    {
        Kind = Fact.Kind,
        At = DateTimeOffset.UnixEpoch.AddMicroseconds(UnixMicroseconds),
        Key = key.Value,
        Holder = Fact.HolderText,
        Mode = WireEnumNames.UnlessExclusive(Fact.Mode),
        Token = Fact.Token.Value,
        HeldFor = Fact.IsEnd ? Fact.Lasted : null,
        WaitedFor = Fact.Kind is LockEventKind.Granted or LockEventKind.TimedOut or LockEventKind.Cancelled
            or LockEventKind.Dropped ? Fact.Lasted : null,
        Position = Fact.Kind is LockEventKind.Queued or LockEventKind.Reentered ? Fact.Position : null,
        By = Fact.Note?.By,
        Reason = Fact.Note?.Reason,
        TraceId = Fact.TraceId,
        Source = source,
        Sequence = sequence,
    };
}
