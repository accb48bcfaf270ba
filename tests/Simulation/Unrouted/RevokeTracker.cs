using LockActors.Contracts;

namespace LockActors.Simulation.Unrouted;

/// <summary>Knows when a revoke may have taken effect. Any hold of that time may have ended without its holder's
/// knowledge.</summary>
internal sealed class RevokeTracker(UnroutedSimulation run)
{
    private int _openCopies;
    private TimeSpan _effectiveUntil;

    public bool MayHaveRevoked(Hold hold) => _openCopies > 0 || hold.AskedAt <= _effectiveUntil;

    public void OnSent(Reference.Call call) => _openCopies += IsRevoke(call) ? 1 : 0;

    public void OnServed(Reference.Call call)
    {
        if (IsRevoke(call))
        {
            // An actor repeats a removal that has failed.
            var hasStoreFaults = run.Settings is not { StoreFaults: 0, LateWrites: 0, LosesData: false };
            _effectiveUntil = run.Simulator.Now + TimeSpan.FromSeconds(hasStoreFaults ? 10 : 0.1);
            _openCopies--;
        }
    }

    private static bool IsRevoke(Reference.Call call) => call.Method.Name == nameof(ILockGrain.RevokeAsync);
}
