using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Tells a silo that is working off a backlog from one that hangs. Both miss their pings, but the first
/// answers old calls, and a detour would only add to its load.</summary>
internal sealed class LateAnswers(TimeProvider time)
{
    /// <summary>A silo that hangs beside a busy one must still be avoided while its callers wait.</summary>
    public static readonly TimeSpan LongestDoubt = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Silence = SilenceProbe.Steps * SilenceProbe.Step;

    private long _lastAt = TimeSpan.MinValue.Ticks;
    private TimeSpan? _doubtsSince;

    /// <summary>Records the answer to a call that went to its grain. It counts if it has taken as long as it takes to
    /// find a silo silent.</summary>
    public void Add(TimeSpan sent)
    {
        var now = time.Monotonic();
        if (now - sent > LockRequest.OverdueAfter + Silence)
        {
            Volatile.Write(ref _lastAt, now.Ticks);
        }
    }

    /// <summary>Whether a silence that a survey has just found should not begin a detour yet.</summary>
    /// <param name="isSilent">Whether the survey has found one.</param>
    public bool RaiseDoubt(bool isSilent)
    {
        var now = time.Monotonic();
        _doubtsSince = isSilent ? _doubtsSince ?? now : null;
        return isSilent && (now - Silence).Ticks < Volatile.Read(ref _lastAt) && now < _doubtsSince + LongestDoubt;
    }
}
