namespace LockActors.Engine;

/// <summary>Granting in batches. One write of a shared lease reserves the permits and the tokens of all waiters that
/// fit, and records them as holders. If the store has only reserved their permits, they join like any other waiter.
/// </summary>
public sealed partial class LockMachine
{
    /// <summary>Whether an extension is expected to serve its whole batch, so that it prolongs the lease for the
    /// waiters and records them.</summary>
    private bool ExpectsPermits => !_holders.Permits.AreScarce && !_holders.IsClosed && !_lease.IsUnclaimed;

    /// <summary>Whether no waiter may be admitted until the store has replied to the batch in flight. That is so if the
    /// batch records them as holders, or if the last holder has left, so that an earlier waiter of another process
    /// would be next.</summary>
    private bool AwaitsBatch => _store.Batch is { } batch && (batch.Journal is not null || _holders.Count == 0);

    /// <summary>Chooses the waiters that can share a new lease with its first holder.</summary>
    /// <returns>Null if there are none, or if they need no write to join.</returns>
    private BatchPlan? PlanFollowers(Waiter first)
    {
        var request = first.Request;
        var needsWrite = RecordsHolders ? first.Lease.IsOfGroup : SharesReaders && first.Lease.IsOfSemaphore;
        return needsWrite && NextWaiter is not null
            ? PlanBatch(request, request.Permits, _holders.Permits.BatchSize - 1, request.Ttl)
            : null;
    }

    private StoreEffect WithFollowers(in StoreEffect write, BatchPlan followers)
    {
        var countsPermits = SharesReaders && write.Lease.IsOfSemaphore;
        var mayBeRefused = countsPermits && _holders.Permits.AreScarce;
        return followers.AddToGrant(write, countsPermits, RecordsHolders && !mayBeRefused ? _recorder : null, Now);
    }

    /// <summary>Chooses the waiters whose permits the next extension asks for.</summary>
    /// <returns>Null if the next waiter needs none. A lease without holders takes none either, but is replaced.
    /// </returns>
    private BatchPlan? PlanJoiners(Waiter? next)
    {
        if (!SharesPermits || _holders.Count == 0 || !_holders.Permits.LacksFor(next)
            || !(next.Request.AllowMixedLimits || next.Request.Limit == _holders.Limits.Fixed))
        {
            return null;
        }

        var most = Math.Clamp(_tokens.Room(At), Permits.TokensAtOnce, _holders.Permits.BatchSize);
        return PlanBatch(next.Request, _holders.Permits.Taken, most, Never);
    }

    private BatchPlan PlanBatch(LockRequest first, int taken, int most, TimeSpan longestTtl)
    {
        var plan = new BatchPlan(_queue, first, taken, most, longestTtl);
        foreach (var waiter in plan.Waiters)
        {
            PlanValidity(waiter, staysQueued: true);
        }

        return plan;
    }

    private StoreEffect WithJoiners(in StoreEffect extension, BatchPlan joiners) =>
        joiners.AddToExtension(extension, RecordsHolders && ExpectsPermits ? _recorder : null, Now);

    /// <summary>Admits the waiters that a write has served.</summary>
    private void CompleteBatch(in StoreEffect write, in StoreAllocation reply)
    {
        if (write.Batch is not { } batch)
        {
            return;
        }

        _holders.Permits.AreScarce = !batch.IsServedBy(reply.PermitsOf(write));
        var isRecorded = reply.HasRecorded(write);
        if (isRecorded)
        {
            _recorder!.OnBatchWritten(batch);
            Array.ForEach(batch.Holders, AdmitRecorded);
        }

        AdmitTogether();
        var hasSparePermits = NextWaiter is null && !_deferred.Any && batch.Quotas is [.., var asked]
            && _holders.Permits.Taken < Math.Min(asked, reply.PermitsOf(write));
        var mayHaveSpareRecords = batch.Journal is not null && !isRecorded;
        if (mayHaveSpareRecords || OutlastsItsHolders || hasSparePermits)
        {
            // The store must not keep records, time or permits for waiters that did not become holders.
            _renewals.RewriteLease();
        }
    }

    /// <summary>Answers a waiter that the store has recorded as a holder, or takes the record back if the waiter has
    /// left or is no longer next.</summary>
    private void AdmitRecorded(HolderRecord record)
    {
        if (NextWaiter is not { } next || next.IdIn(_lease.Id) != record.Lease || !_holders.AreOpenTo(next.Request))
        {
            // Its token stays unused, so that the following waiters get those of their records.
            _holders.NextToken(ref _lease, ref _tokens, At);
            _recorder!.OnEnded(record.Lease, EndReason.Dropped);
            return;
        }

        _queue.Remove(next);
        var holder = Admit(next, _store.Since);
        Invariant.Require(holder.Token == record.Token || _holders.Mode == LockMode.Shared);
        if (_holders.Mode == LockMode.Shared)
        {
            _recorder!.OnReaderJoined(Now);
        }

        holder.RecordedUntil = record.Until;
        SetWrittenValidity(holder, record.Ttl, record.Until - record.GrantedAt);
        AnswerHeld(next, holder);
        Discard(next);
    }
}
