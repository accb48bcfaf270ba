namespace LockActors.Engine;

/// <summary>Asking the lease store what it has: once when the machine starts, and again for each
/// <see cref="Inquiry"/>. A load takes its turn among the changes, so no change of this machine overtakes it.</summary>
public sealed partial class LockMachine
{
    private static readonly TimeSpan LoadRetry = TimeSpan.FromMilliseconds(100);

    private List<Inquiry>? _inquiries;
    private int _inquiriesInFlight;
    private TimeSpan _loadAt = TimeSpan.MinValue;

    /// <summary>Loads and changes alternate where both wait.</summary>
    private bool _hasJustLoaded;

    /// <summary>Whether the machine asks for its first load by <see cref="StoreVerb.Load"/>. Otherwise its caller looks
    /// at <see cref="NeedsRestore"/>.</summary>
    internal bool AsksToLoad { get; init; }

    /// <summary>Whether the store may know better who holds the lock, and can be asked without waiting for a change
    /// that will tell anyway.</summary>
    internal bool IsWorthAsking => _awaitsRestore || (_isDurable && !_draining && (_lease.IsHeld
        ? !IsStoreFailing && (_effect.Verb != StoreVerb.Extend || _lease.Restored || _holders.AreSeveral)
        : _placing is null || _heldOutside));

    /// <summary>Whether another process may have granted or renewed a lease that is not held here.</summary>
    internal bool MayBeHeldElsewhere(LeaseId lease) =>
        _isDurable && (!_lease.IsHeld || _lease.Restored) && !_draining && !lease.IsNone
        && _holders.Find(lease) is null && !IsUnknownHolder(lease)
        && ReasonOf(lease) is EndReason.None or EndReason.Expired;

    /// <summary>Has the store asked. Answered as a revoke is, or else <see cref="AnswerKind.Loaded"/> or
    /// <see cref="AnswerKind.Unavailable"/>.</summary>
    internal Decision Inquire(CallId call, Inquiry inquiry, Moment now)
    {
        Begin(now);
        inquiry.Call = call;
        (_inquiries ??= []).Add(inquiry);
        _placesUnseen = false;
        return Finish();
    }

    /// <summary>The store told what it has.</summary>
    /// <param name="leases">One lease, or one for each lock service that shares the lock.</param>
    /// <param name="fence">Its highest fencing token.</param>
    /// <param name="now">The time, after the store answered.</param>
    internal Decision StoreLoaded(RestoredLease[] leases, FencingToken fence, Moment now)
    {
        Begin(now);
        Invariant.Require(TakeEffect().Verb == StoreVerb.Load);
        var isFirst = _awaitsRestore;
        var inquiries = TakeInquiries(isFirst ? int.MaxValue : _inquiriesInFlight);
        if (isFirst)
        {
            Inherit(Array.Find(leases, IsOfThisService), fence, _effectSince);
        }

        var isMissing = _lease.IsHeld && !Array.Exists(leases, IsHeldHere);
        if (isMissing && !_lease.Restored)
        {
            // That puts it back, or tells that it is lost.
            TellStoreAgain();
        }
        else if (isMissing && !isFirst && fence >= _lease.Token)
        {
            EndAll(EndReason.Lost);
        }

        foreach (var inquiry in inquiries)
        {
            if (IsChanging || (isMissing && _lease is { IsHeld: true, Restored: false } && !inquiry.IsRepeated))
            {
                inquiry.IsRepeated = true;
                _inquiries!.Add(inquiry);
            }
            else
            {
                Answer(inquiry, leases, fence);
            }
        }

        return isFirst ? FinishRestore() : Finish();
    }

    private void Answer(Inquiry inquiry, RestoredLease[] leases, FencingToken fence)
    {
        inquiry.Others = Array.FindAll(
            leases,
            lease => lease.Left > TimeSpan.Zero && !IsOverlong(lease.Left)
                && (IsHeldHere(lease) ? _lease.Restored : !IsOver(lease)));
        if (inquiry.Revokes)
        {
            RevokeFound(inquiry, fence);
            return;
        }

        var own = Array.Find(inquiry.Others, lease => lease.Lease.IsOfGroup
            ? inquiry.Holder.IsIn(lease.Lease)
            : inquiry.Holder == lease.Lease);
        if (own is not null && !_lease.IsHeld && IsOfThisService(own))
        {
            EndOutside();
            _lastToken = Math.Max(_lastToken, fence.Value);
            TakeBack(own, fence, _effectSince);
            HearWhatHoldersSaid();
        }

        _decision.Add(new Answer { Call = inquiry.Call, Kind = AnswerKind.Loaded });
    }

    private void FailLoading()
    {
        if (_awaitsRestore)
        {
            _storeFailures++;
            _loadAt = _now.Monotonic + LoadRetry;
            DismissNoWait(AnswerKind.Unavailable);
        }

        foreach (var inquiry in TakeInquiries(int.MaxValue))
        {
            if (inquiry.Revokes && _lease.IsHeld)
            {
                RevokeHere(inquiry.Call, inquiry.Token, inquiry.Note);
            }
            else
            {
                _decision.Add(new Answer { Call = inquiry.Call, Kind = AnswerKind.Unavailable });
            }
        }
    }

    private void StartLoading()
    {
        _placesUnseen = false;
        _inquiriesInFlight = _inquiries?.Count ?? 0;
        Start(new StoreEffect { Verb = StoreVerb.Load });
    }

    private Inquiry[] TakeInquiries(int most)
    {
        Inquiry[] taken = [.. _inquiries?.Take(most) ?? []];
        _inquiries?.RemoveRange(0, taken.Length);
        return taken;
    }

    private bool IsOfThisService(RestoredLease lease) => !lease.Lease.IsOfGroup || lease.Lease.Service == Service;

    private bool IsHeldHere(RestoredLease lease) => lease.Lease == _lease.Id || lease.Lease == _lease.Former;
}
