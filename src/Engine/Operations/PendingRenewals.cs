using System.Runtime.InteropServices;

namespace LockActors.Engine;

/// <summary>The renewals and grants that wait for the lease store to extend the lease. One extension serves all that
/// had arrived when it began.</summary>
internal struct PendingRenewals
{
    private CallsAwaitingStore<RenewalRequest> _calls;

    public readonly bool Any => _calls.Any;

    /// <summary>The calls that the last extension serves.</summary>
    public readonly ReadOnlySpan<RenewalRequest> Asked => _calls.Asked;

    /// <summary>Whether any of those calls waits for a grant or confirms one.</summary>
    public readonly bool AskForGrant
    {
        get
        {
            foreach (ref readonly var call in Asked)
            {
                if (!call.Request.IsNone || call.Confirmation is not null)
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>Whether the last extension serves only <see cref="RewriteLease"/>, and no call of a holder.</summary>
    public readonly bool AskOnlyForRewrite =>
        !Asked.IsEmpty && Array.TrueForAll(Asked.ToArray(), static call => call.Holder.IsNone);

    /// <summary>Describes the last extension, by the calls that it serves.</summary>
    public readonly LeaseExtension Describe(in Lease lease)
    {
        var servesRenewal = false;
        foreach (ref readonly var call in Asked)
        {
            servesRenewal |= call is { Request.IsNone: true, Holder.IsNone: false, Confirmation: null };
        }

        return new(lease.Token, lease.CountedFrom)
        {
            IsRestore = lease.MayBeLost,
            IsClaim = lease.IsUnclaimed,
            ServesRenewal = servesRenewal,
        };
    }

    public void Add(in RenewalRequest renewal) => _calls.Add(renewal);

    public void AddRange(List<RenewalRequest>? calls)
    {
        foreach (var call in CollectionsMarshal.AsSpan(calls))
        {
            _calls.Add(call);
        }
    }

    /// <summary>Adds a repeated call to the extension in flight, if that already serves the original call.</summary>
    public bool TryAddRepeated(in RenewalRequest repeated)
    {
        foreach (ref readonly var call in _calls.Asked)
        {
            if (call with { Call = repeated.Call } == repeated)
            {
                _calls.AddAsked(repeated);
                return true;
            }
        }

        return false;
    }

    /// <summary>Requests a write of the lease with its remaining TTL, in case the store lost it. The entry has no
    /// holder, so it causes an extension and answers no call.</summary>
    public void RewriteLease() => _calls.Add(default);

    public readonly bool Has(LeaseId holder)
    {
        foreach (ref readonly var call in _calls.All)
        {
            if (call.Holder == holder)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a renewal or confirmation is that of a holder whose deadline has passed. An exclusive holder
    /// always counts, because it also expires with its last unconfirmed hold.</summary>
    public readonly bool HasExpiringHolder(in Holders holders, TimeSpan now)
    {
        foreach (ref readonly var call in _calls.All)
        {
            if (call.Request.IsNone && holders.Find(call.Holder) is { } holder
                && (holder == holders.Only || holder.Deadline <= now))
            {
                return true;
            }
        }

        return false;
    }

    public RenewalRequest[] TakeAll() => _calls.Take(all: true);

    /// <summary>Removes and returns the calls of the new holders that have not been answered yet.</summary>
    public List<RenewalRequest> TakeJoins(in Holders holders)
    {
        var joining = new HashSet<LeaseId>();
        foreach (ref readonly var call in _calls.All)
        {
            if (call.Joining is not null && holders.Find(call.Holder) is { HasValidity: false })
            {
                joining.Add(call.Holder);
            }
        }

        return _calls.Take(call => joining.Contains(call.Holder));
    }

    public List<RenewalRequest> TakeAcquires(bool isLeaseReentered) =>
        _calls.Take(call => call.IsAcquire(isLeaseReentered));

    public void RemoveAsked() => _calls.RemoveAsked();

    public readonly void RemoveAll(Predicate<RenewalRequest> isServed) => _calls.RemoveAll(isServed);

    /// <summary>Creates the extension that serves all calls so far, and asks for the next waiter's permits.</summary>
    public StoreEffect Start(
        in Lease lease, ref Holders holders, Waiter? next, bool sharesPermits, LockLimits limits, Moment now)
    {
        // After this extension the store may keep the lease beyond the confirm window, so a disconnect no longer
        // shortens the grant.
        holders.Only?.Grant.ForgetAnsweredCall();
        _calls.MarkAsked();
        var joining = next?.Request is { Limit: > 0 } request && holders.CountsPermits
            && holders.Permits.HasRoomFor(request) ? request : null;

        // A closed lease may open only with a renewal. Acquires that are repeated until then must let it expire.
        var wanted = holders.IsClosedExclusive ? WithoutAcquires(holders.HaveReentered(lease)) : _calls.All;

        // A restored lease may have been revoked. A higher counter would make the store refuse its successor's restore.
        var onlyRestores = joining is null && lease is { MayBeLost: true, IsUnclaimed: false };
        var takesTokens = sharesPermits && !onlyRestores;
        return lease.Extension(wanted, takesTokens, isDone: holders.Only?.IsDone == true, limits, now) with
        {
            Limit = joining?.Limit ?? holders.Limits.Current,
            MixesLimits = joining?.MixesLimits ?? holders.Limits.AllMix,
            HoldersLimit = holders.Limits.AllMix ? StoreEffect.NoFixedLimit : holders.Limits.Current,
            Permits = holders.CountsPermits ? holders.Permits.Ask(next) : 0,
            PermitsInUse = holders.PermitsInUse,
            IsReentered = holders.HaveReentered(lease),
        };
    }

    /// <summary>Answers the calls of an extension whose outcome is unknown.</summary>
    public void OnFailed(Decision decision)
    {
        foreach (var asked in _calls.Take(all: false))
        {
            decision.Reply(asked.Call, AnswerKind.Unavailable, asked.Request);
        }
    }

    /// <summary>Answers the acquires and confirmations of holders that only a journal has named, because the store
    /// admits no new holder. The activation that recorded them may have been refused too.</summary>
    public void FailGrantsOfRecovered(Holders holders, Decision decision)
    {
        var grants = _calls.Take(call => (!call.Request.IsNone || call.Confirmation is { IsHandBack: false })
            && holders.Find(call.Holder) is { IsGrantedHere: false });
        foreach (var asked in grants)
        {
            decision.Reply(asked.Call, AnswerKind.Unavailable, asked.Request);
        }
    }

    /// <summary>Answers all calls, because the lease has ended.</summary>
    public void OnLeaseEnded(EndReason reason, Decision decision)
    {
        foreach (var asked in _calls.Take(all: true))
        {
            decision.ReplyEnded(asked, reason);
        }
    }

    /// <summary>Answers all calls except re-entries, because another instance has ended the lease.</summary>
    /// <returns>The re-entries, which are no longer holds of the holder, and whether a renewal was among the calls.
    /// </returns>
    public (RenewalRequest[] Reentries, bool HadRenewal) OnLeaseEndedElsewhere(Holder holder, Decision decision)
    {
        var asked = _calls.Take(all: true);
        var reentries = Array.FindAll(
            asked, each => each.Reentry is not null && each.Request != holder.Request && holder.Has(each.Request));
        foreach (var each in asked.Except(reentries))
        {
            decision.ReplyEnded(each, EndReason.Lost);
        }

        foreach (var each in reentries)
        {
            holder.Drop(each.Request);
        }

        return (reentries, Array.Exists(asked, static each => !each.Holder.IsNone && each.Request.IsNone));
    }

    private readonly RenewalRequest[] WithoutAcquires(bool isLeaseReentered) =>
        Array.FindAll(_calls.All.ToArray(), call => !call.IsAcquire(isLeaseReentered));
}
