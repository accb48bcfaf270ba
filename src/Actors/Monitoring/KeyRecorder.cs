using LockActors.Engine;
using LockActors.Monitoring;

namespace LockActors.Actors.Monitoring;

/// <summary>Records the events of one actor in its key's history, and logs each lasting problem of the key once.
/// </summary>
/// <remarks>It is a field of its actor, and is used only within the actor's turns.</remarks>
internal struct KeyRecorder
{
    private KeyHistory? _history;
    private bool _hasLoggedExhaustedTokens;
    private bool _hasLoggedOverlongKey;

    public void Record(ProcessMonitor monitor, LockKey key, ReadOnlySpan<Fact> facts, Moment now)
    {
        _history ??= monitor.Begin(key);
        monitor.Record(key, _history, facts, now);
        foreach (ref readonly var fact in facts)
        {
            if (fact.Kind == LockEventKind.Rejected && fact.Token.Value > 0 && !_hasLoggedExhaustedTokens)
            {
                _hasLoggedExhaustedTokens = true;
                monitor.RecordTokensUsedUp(key, fact.Token);
            }
        }
    }

    /// <summary>Logs if the key's remaining time in the store exceeds the longest possible lease.</summary>
    public void CheckRemainingTime(ProcessMonitor monitor, LockKey key, TimeSpan left, LockLimits limits)
    {
        var longest = Drift.GrantorDeadline(TimeSpan.Zero, limits.MaxTtl);
        if (left > longest && left < TimeSpan.MaxValue && !_hasLoggedOverlongKey)
        {
            _hasLoggedOverlongKey = true;
            monitor.RecordOverlong(key, left, longest);
        }
    }

    /// <summary>The key's recent events and statistics, or null if none has been recorded.</summary>
    public readonly LockActivity? Describe(LockKey key) => _history?.Describe(key);

    /// <summary>Hands the history to the monitor, which keeps it for the key's next actor.</summary>
    public void Save(ProcessMonitor monitor, LockKey key)
    {
        if (_history is not null)
        {
            monitor.Save(key, _history);
            _history = null;
        }
    }
}
