namespace LockActors.Engine;

/// <summary>How far the journal in the store lags behind the holders or holds in memory.</summary>
[Flags]
internal enum JournalSync : byte
{
    /// <summary>The store has every change that must be written now.</summary>
    Stored = 0,

    /// <summary>Memory has a change that no write has carried yet.</summary>
    Changed = 1,

    /// <summary>A write with changes is in flight, or has failed.</summary>
    Unacknowledged = 2,
}
