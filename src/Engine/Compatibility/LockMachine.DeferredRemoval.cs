namespace LockActors.Engine;

/// <summary>Release 0.4 leaves a released lease in the store for 5 ms, during which its limit still counts.</summary>
public sealed partial class LockMachine
{
    /// <summary>Keeps the call of a request open for one more attempt, after the store has refused its limit.</summary>
    /// <returns>False if the request has had that attempt.</returns>
    private bool TryOutwaitDeferredRemoval(Waiter granting)
    {
        if (granting.HasMetOtherLimit)
        {
            return false;
        }

        _pause.InDoubtUntil = Now + Backoff.First;
        granting.HasMetOtherLimit = true;
        granting.LongPollUntil = granting.NoWait ? Never : _pause.InDoubtUntil + Backoff.Last;
        ReturnToQueue(granting);
        return true;
    }
}
