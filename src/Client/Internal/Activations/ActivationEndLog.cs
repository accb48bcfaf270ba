using Microsoft.Extensions.Logging;

namespace LockActors.Client;

/// <summary>Reports the locks that are released because the activation of their grain has ended. A rebalancer moves
/// many grains at once, so only one lock in each interval gets a warning, and the next warning counts the
/// others.</summary>
internal sealed class ActivationEndLog(ILogger log, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private TimeSpan _quietUntil = TimeSpan.MinValue;
    private int _unreported;

    public void OnReleased(LockKey key, GrainLockOwner activation)
    {
        log.ReleasedWithActivation(key, activation.Name.Value);
        int others;
        lock (_gate)
        {
            var now = time.Monotonic();
            if (now < _quietUntil)
            {
                _unreported++;
                return;
            }

            _quietUntil = now + Interval;
            others = _unreported;
            _unreported = 0;
        }

        log.HeldAtActivationEnd(key, activation.Name.Value, activation.EndedBecause, others);
    }
}
