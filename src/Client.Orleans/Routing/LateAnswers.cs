using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Tracks the answers to overdue calls, to distinguish a silo that is working off a backlog from one that
/// hangs. Both miss their pings, but the first answers old calls, and a detour would only add to its load.</summary>
internal sealed class LateAnswers(TimeProvider time)
{
    /// <summary>The longest time for which a detour is suspended. A silo that hangs beside a busy one must still be
    /// avoided while its callers wait.</summary>
    public static readonly TimeSpan MaxDetourSuspension = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Silence = SilenceProbe.Steps * SilenceProbe.Step;

    private readonly Lock _gate = new();
    private TimeSpan _lastAt = TimeSpan.MinValue;
    private bool _isSilent;

    /// <summary>When the first late answer arrived during the current silence; null if none has.</summary>
    private TimeSpan? _suspendedSince;

    /// <summary>Whether calls should go to their grains, although a survey has found a silence. That is so while late
    /// answers arrive, but only once in each silence.</summary>
    public bool SuspendDetours
    {
        get
        {
            lock (_gate)
            {
                var now = time.Monotonic();
                return AreArriving(now) && now < _suspendedSince + MaxDetourSuspension;
            }
        }
    }

    /// <summary>Records the answer to a call that went to its grain. The answer is late if it has taken longer than the
    /// detection of a silent silo.</summary>
    public void Add(TimeSpan sent)
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            _lastAt = now - sent > LockRequest.OverdueAfter + Silence ? now : _lastAt;
            UpdateSuspension(now);
        }
    }

    /// <summary>Records whether a survey has found a silence.</summary>
    public void OnSurveyed(bool isSilent)
    {
        lock (_gate)
        {
            _isSilent = isSilent;
            UpdateSuspension(time.Monotonic());
        }
    }

    private bool AreArriving(TimeSpan now) => now - Silence < _lastAt;

    private void UpdateSuspension(TimeSpan now)
    {
        if (!_isSilent)
        {
            _suspendedSince = null;
        }
        else if (AreArriving(now))
        {
            _suspendedSince ??= now;
        }
    }
}
