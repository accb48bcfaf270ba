using Microsoft.Extensions.Logging;

namespace LockActors.Client;

/// <summary>Reports the locks that are released because the activation of their grain has ended.</summary>
internal sealed class ActivationEndLog(ILogger log, TimeProvider time)
{
    private readonly WarningThrottle _warnings = new(time);

    public void OnReleased(LockKey key, GrainLockOwner activation)
    {
        log.ReleasedWithActivation(key, activation.Name.Value);
        if (_warnings.TryAdmit(out var others))
        {
            log.HeldAtActivationEnd(key, activation.Name.Value, activation.EndedBecause, others);
        }
    }
}
