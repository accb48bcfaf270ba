namespace LockActors.Engine;

/// <summary>The rules for a shared lease that was adopted without a complete record of its holders, because its writer
/// kept no journal, the store has none, or its silo crashed while the lock was hot. Until it would have expired, any
/// lease id that belongs to the shared lease may be that of a holder.</summary>
internal static class UnknownHolders
{
    /// <summary>Adds the placeholder for unknown holders. Operators see it as the lease's first holder.</summary>
    public static void ExpectUnknown(this ref Holders holders, in Lease lease, TimeSpan until)
    {
        holders.NoteDue(until);
        holders.Unknown = Holder.FromLease(lease, until);
        holders.Unknown.CountedFrom = lease.CountedFrom;
        holders.LacksOnlyReaders = false;
    }

    /// <summary>Whether a holder may have renewed since its record was written. A journal that lacks holders after a
    /// data loss lacks renewals too, so only a validity that was granted since then is certain.</summary>
    public static bool MayLackRenewalOf(this in Holders holders, Holder holder, TimeSpan now) =>
        holders is { KnowsLimitedShares: false, Unknown: { } unknown } && unknown.Deadline > now
        && holder is { HasValidity: true, IsDone: false } && holder.CountedFrom <= unknown.CountedFrom;

    /// <summary>Whether to accept an unrecorded lease id as a holder. A renewal is enough evidence, because a client
    /// stops renewing a lease that has ended.</summary>
    /// <param name="isConfirmation">Whether the call confirms a grant, which a crashed activation may have expired and
    /// given to another request.</param>
    public static bool MayIdentify(
        this in Holders holders, in RenewalRequest asked, bool isConfirmation, in Lease lease, LockLimits limits)
    {
        var isPlainReader = holders.Mode == LockMode.Shared && asked.Holder.Permits == 1;
        if (asked.Resume is not var (_, limit))
        {
            return isPlainReader || !isConfirmation;
        }

        return isPlainReader
            || (!limits.ResumeOnlyKnownHolders && !holders.Exceed(lease, limit, asked.Holder.Permits));
    }

    /// <summary>Adds a previously unknown holder that has just called.</summary>
    public static Holder Identify(this ref Holders holders, in RenewalRequest asked, in Lease lease) =>
        holders.Add(new()
        {
            Lease = asked.Holder,
            Token = lease.Token,
            GrantedAt = lease.GrantedAt,
            Grant = GrantState.ValidUntil(holders.Unknown!.Deadline),
            RecordedUntil = holders.Unknown.Deadline,
            UnprovenLimit = asked.Resume?.Limit,
        });

    /// <summary>Finds a resumed holder that no longer fits, now that other holders have identified themselves. The
    /// placeholder for unknown holders is prolonged, so that its share of the lock stays blocked for as long as it may
    /// rely on it.</summary>
    public static Holder? TakeSurplus(this in Holders holders, in Lease lease)
    {
        var isSemaphore = holders.Mode == LockMode.Semaphore;
        foreach (var holder in isSemaphore || holders.Exceed(lease, 0, 0) ? holders.Known : [])
        {
            if (holder.UnprovenLimit is { } limit && (isSemaphore || holder.IsUpgradeable)
                && holders.Exceed(lease, limit, 0))
            {
                holders.Unknown!.Grant = GrantState.StoredUntil(Later(holders.Unknown.Deadline, holder.Deadline));
                return holder;
            }
        }

        return null;
    }

    /// <summary>Whether the known holders, and a new one with some permits, are more than the lease can have.</summary>
    /// <param name="limit">The semaphore's limit according to a saved lock, or 0.</param>
    private static bool Exceed(this in Holders holders, in Lease lease, int limit, int permits)
    {
        if (holders.Mode == LockMode.Shared)
        {
            // An upgradeable reader counts as two permits.
            var upgradeable = holders.Permits.Taken - holders.Known.Count;
            return upgradeable + (permits > 1 ? 1 : 0) > 1;
        }

        var taken = holders.Permits.Taken + permits;
        var common = holders.Limits.AnyMixes ? 0 : holders.Limits.Current;
        return IsAbove(lease.FoundPermits) || IsAbove(common) || IsAbove(limit);

        bool IsAbove(int bound) => bound > 0 && taken > bound;
    }
}
