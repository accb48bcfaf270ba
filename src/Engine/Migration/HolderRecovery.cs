namespace LockActors.Engine;

/// <summary>Rebuilds the holders of an adopted shared lease from its <see cref="StoredJournal"/>.</summary>
internal static class HolderRecovery
{
    /// <summary>Adds the recorded holders that have neither expired nor ended here. If the journal is missing or may be
    /// incomplete, the lease also gets <see cref="UnknownHolders"/>.</summary>
    /// <param name="recorder">Null if the store does not record holders.</param>
    public static void Load(
        RestoredLease found, ref Lease lease, ref Holders holders, HolderRecorder? recorder, EndedRequests? outcomes,
        TimeSpan now)
    {
        var endedHere = recorder?.OnLoaded(found.Journal) ?? [];
        if (recorder is null || found.Journal is not var (text, commit)
            || JournalFormat.ReadHolders(text) is not { } records)
        {
            holders.ExpectUnknown(lease, lease.Deadline);
            return;
        }

        recorder.EndedHolders.Add(
            JournalFormat.ReadEndedHolders(text).Except(records.Select(static record => record.Lease)));
        var elapsed = found.Journal.AgeAt(found.Left);
        var clockOffset = now - (commit.At + elapsed);
        foreach (var record in records.Where(record => record.Until + clockOffset > now))
        {
            var reason = outcomes?.ReasonOf(record.Lease) ?? default;
            var isGrantedAgain = reason == EndReason.Revoked && outcomes!.AllEndedBefore(found);
            if (!isGrantedAgain && (endedHere.Contains(record.Lease) || reason.IsFinal()))
            {
                recorder.OnEnded(record.Lease, EndReason.Released);
            }
            else
            {
                outcomes?.Reopen(record.Lease);
                holders.Add(Holder.Of(record, clockOffset, lease, now));
            }
        }

        holders.Limits.Current = holders.Count == 0 && records.Any(static each => each.MixesLimits) ? 0 : commit.Limit;

        // A replica that was promoted may have missed the last writes.
        var unknownFor = found.MayHaveEnded ? found.Left : commit.UnknownFor - elapsed;
        if (unknownFor <= TimeSpan.Zero)
        {
            lease.On(LeaseEvent.AllHoldersLoaded);
        }
        else
        {
            holders.ExpectUnknown(lease, Earlier(lease.Deadline, Drift.GrantorDeadline(now, unknownFor)));
            holders.LacksOnlyReaders = commit.LacksOnlyReaders && !found.MayHaveEnded;
        }
    }
}
