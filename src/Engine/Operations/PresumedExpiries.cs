namespace LockActors.Engine;

/// <summary>Holds back the expiry events of holders that another activation has granted, until the store confirms them.
/// It does so by accepting the next grant, which it would refuse if a holder had renewed elsewhere.</summary>
internal sealed class PresumedExpiries
{
    private readonly List<Fact> _ends = [];

    /// <summary>Until when a grant confirms the expiries. A later grant shows nothing, because a holder may have
    /// renewed and released meanwhile.</summary>
    private TimeSpan _confirmableUntil;

    public void Add(in Fact end, TimeSpan leaseDeadline, TimeSpan now)
    {
        // A renewal or release before the last poll of the store would have been noticed.
        _ends.Add(end with { GrantedElsewhereAt = now - end.Lasted, InferredFrom = now - Backoff.Last });
        _confirmableUntil = Later(leaseDeadline, now) + Backoff.Last;
    }

    /// <summary>Reports the expiry events after the store has accepted a grant, unless that grant is too late to
    /// confirm them.</summary>
    public void Confirm(Decision decision, TimeSpan now)
    {
        foreach (var end in now <= _confirmableUntil ? _ends : [])
        {
            decision.Note(end with { Lasted = now - end.GrantedElsewhereAt!.Value });
        }
    }
}
