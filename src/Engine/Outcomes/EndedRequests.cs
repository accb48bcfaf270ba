namespace LockActors.Engine;

/// <summary>Remembers how the last requests of a key ended, so that a late or repeated call gets the first answer
/// again. Outlives the machine of a free key.</summary>
/// <remarks>Requests that were granted and released by one call each are kept in a separate buffer, so that on a busy
/// lock they do not displace the cancellations. Of clients in this process, which repeat no call late, only the last
/// one is kept.</remarks>
internal sealed class EndedRequests
{
    public const int Capacity = 64;

    private EndedRequestRing _ring = new();
    private EndedRequestRing _releasedEarlier = new();
    private EndedRequest _released;
    private bool _wasOfThisProcess;
    private DisplacedOutcomes? _displaced;

    /// <summary>No lease that has ended here had a higher first token.</summary>
    private FencingToken _highestToken;

    /// <summary>Whether no late or repeated call is possible, because only a client in this process used the key, with
    /// one call for each grant and release.</summary>
    public bool IsSettled => _ring.IsEmpty && _releasedEarlier.IsEmpty && _wasOfThisProcess;

    /// <summary>Whether a holder's calls have come over a network, so that <see cref="DisplacedOutcomes"/> are kept.
    /// </summary>
    public bool HasRemoteCallers { get; set; }

    /// <summary>When the last request ended.</summary>
    public TimeSpan At { get; private set; }

    /// <summary>The last lease that ended. If the store still has it, with its epoch and more time than any lease can
    /// have, the store's clock went back. It is none for an adopted lease that expired here, because the process that
    /// granted it may have renewed it.</summary>
    public LeaseId LastLease { get; set; }

    /// <summary>The epoch of <see cref="LastLease"/>, or none if it was released or revoked.</summary>
    public Epoch LastEpoch { get; set; }

    /// <summary>The last known expiry of <see cref="LastLease"/>, if it was exclusive and released.
    /// The store can bring it back, and if it then lasts longer, a saved lock may have been resumed with it.</summary>
    public TimeSpan LastLeaseUntil { get; set; } = Never;

    /// <summary>What the evicted machine knew of the stored tokens.</summary>
    public StoredTokens Tokens { get; set; }

    /// <summary><see cref="LastLease"/> if it was released or revoked, otherwise none.</summary>
    public LeaseId LastGivenUp => ReasonOf(LastLease).IsReleaseOrRevoke() ? LastLease : default;

    /// <summary>The entry that removes <see cref="LastGivenUp"/> if the store has brought it back.</summary>
    /// <returns>The default value if there is no such lease, or it would have expired.</returns>
    public StaleLeases.Entry ReturnedLease(TimeSpan maxTtl, TimeSpan now) =>
        LastLeaseUntil == Never ? new(LastGivenUp, now + maxTtl, UnlessExtended: false)
        : LastLeaseUntil > now ? new(LastGivenUp, LastLeaseUntil, UnlessExtended: true)
        : default;

    /// <summary>Whether <see cref="LastLease"/> may have caused the refusal of a write. It cannot if the write was to
    /// replace that lease regardless of its remaining time.</summary>
    public bool MayHaveBlocked(in StoreEffect write) =>
        !LastLease.IsNone && (write.Old != LastLease || write.OldLeftAtMost != Never);

    /// <summary>Records the first token of a lease that has ended, or an upper bound for it.</summary>
    public void NoteToken(FencingToken token) => _highestToken = token > _highestToken ? token : _highestToken;

    /// <summary>Whether all leases that have ended here are older than a stored one. That may still have the id of
    /// one, if its writer has repeated a failed write under the same id.</summary>
    public bool AllEndedBefore(RestoredLease found) => found.Token > _highestToken;

    /// <summary>Records the end of all holds of a holder.</summary>
    public void Add(Holder holder, EndReason reason, TimeSpan now)
    {
        if (reason == EndReason.Released && holder is { Count: 1, HasAskedBefore: false })
        {
            if (_released.Reason != EndReason.None && !_wasOfThisProcess)
            {
                KeepDisplaced(_releasedEarlier.Add(_released), now);
            }

            At = now;
            _released = new EndedRequest(holder.Request, holder.Lease, reason);
            _wasOfThisProcess = holder.IsOfThisProcess;
            return;
        }

        foreach (var request in holder.Requests)
        {
            Add(new EndedRequest(request, holder.Lease, reason), now);
        }
    }

    public void Add(in EndedRequest ended, TimeSpan now)
    {
        At = now;
        KeepDisplaced(_ring.Add(ended), now);
    }

    /// <summary>Forgets the end of a lease that the store still has. The outcomes of its requests stay.</summary>
    public void Reopen(LeaseId lease)
    {
        LastLease = LastLease == lease ? default : LastLease;
        _released = _released.Reopen(lease);
        _releasedEarlier.Forget(lease);
        _ring.Forget(lease);
    }

    /// <summary>Applies a cancellation to the outcome of a request that has left the queue. The store may list a hold
    /// of the request, which a load ends only if the request is remembered as cancelled.</summary>
    /// <inheritdoc cref="EndedRequest.IsSupersededBy" path="/param"/>
    public void OnCancelled(RequestId request, CancelReason cancellation, bool mayBeStored)
    {
        if (Find(request)?.IsSupersededBy(cancellation, mayBeStored) == true)
        {
            _ring.MarkCancelled(request);
        }
    }

    /// <summary>Forgets the expiries of a shared lease's holders. The outcomes of their requests stay.</summary>
    public void ReopenExpiredHoldersOf(LeaseId group) => _ring.ForgetExpiredIn(group);

    public EndedRequest? Find(RequestId request)
    {
        if (request.IsNone)
        {
            return null;
        }

        return _released.Request == request ? _released : _releasedEarlier.Find(request) ?? _ring.Find(request);
    }

    public EndReason ReasonOf(RequestId request) => Find(request)?.Reason ?? EndReason.None;

    public EndReason ReasonOf(LeaseId lease)
    {
        if (lease.IsNone)
        {
            return EndReason.None;
        }

        var ended = _released.Lease == lease ? _released : _releasedEarlier.Find(lease) ?? _ring.Find(lease);
        return ended?.Reason ?? EndReason.None;
    }

    /// <inheritdoc cref="DisplacedOutcomes.ReasonOf"/>
    public EndReason ReasonOfDisplaced(Guid id) => _displaced?.ReasonOf(id) ?? EndReason.None;

    /// <summary>Adds the entries of <see cref="Save"/>. They need both buffers, or old cancellations would displace the
    /// latest releases.</summary>
    public void Import(IReadOnlyList<EndedRequest> saved, TimeSpan now)
    {
        At = now;
        for (var i = 0; i < saved.Count; i++)
        {
            ref var buffer = ref i < saved.Count - Capacity ? ref _releasedEarlier : ref _ring;
            buffer.Add(saved[i]);
        }
    }

    /// <summary>Exports all entries. The most important come last, because the next machine may keep only the last
    /// ones.</summary>
    public List<EndedRequest> Save()
    {
        var all = new List<EndedRequest>();
        _releasedEarlier.CopyTo(all);
        _ring.CopyTo(all);
        if (_released.Reason != EndReason.None)
        {
            all.Add(_released);
        }

        return all;
    }

    private void KeepDisplaced(in EndedRequest ended, TimeSpan now)
    {
        if (HasRemoteCallers && ended.Reason != EndReason.None)
        {
            (_displaced ??= new()).Add(ended, now);
        }
    }
}
