using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Tells a silo that is working off a backlog from one that hangs. Both miss their pings, but the first
/// answers old calls, and a detour would only add to its load.</summary>
internal sealed class LateAnswers(TimeProvider time)
{
    /// <summary>The longest time for which a detour is suspended. A silo that hangs beside a busy one must still be
    /// avoided while its callers wait.</summary>
    public static readonly TimeSpan LongestDoubt = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Silence = SilenceProbe.Steps * SilenceProbe.Step;

    private readonly Lock _gate = new();
    private TimeSpan _lastAt = TimeSpan.MinValue;
    private TimeSpan? _doubtsSince;

    /// <summary>Records the answer to a call that went to its grain. It counts if it has taken as long as it takes to
    /// find a silo silent.</summary>
    public void Add(TimeSpan sent)
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            _lastAt = now - sent > LockRequest.OverdueAfter + Silence ? now : _lastAt;
        }
    }

    /// <summary>Whether calls should go to their grains, although a survey has found a silence. That is so while late
    /// answers arrive, but only once in each silence.</summary>
    /// <param name="isSilent">False ends the silence.</param>
    public bool RaiseDoubt(bool isSilent)
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            var areArriving = now - Silence < _lastAt;
            _doubtsSince = !isSilent ? null : areArriving ? _doubtsSince ?? now : _doubtsSince;
            return areArriving && now < _doubtsSince + LongestDoubt;
        }
    }
}
