namespace LockActors.Engine;

/// <summary>Compares the lease in memory with a reply of the store, and classifies the difference as
/// <see cref="Evidence"/>. It changes nothing and decides nothing, which is left to <see cref="ReplyTable"/>.</summary>
/// <param name="lease">The lease in memory.</param>
/// <param name="stored">The leases that a load has found.</param>
/// <param name="fence">The fencing counter that it has found.</param>
/// <param name="refused">The call whose refusal the load is to explain, or none.</param>
internal sealed class LeaseComparer(Lease lease, RestoredLease[] stored, FencingToken fence, StoreCallPurpose refused)
{
    /// <summary>How many times in a row a refused extension may be retried.</summary>
    private const int MostRefusals = 2;

    public required uint Service { get; init; }

    public required PendingStoreCall Store { get; init; }

    public required EndedRequests? Ended { get; init; }

    private bool FollowsExtension => refused == StoreCallPurpose.Renew;

    private bool MayRetry => Store.Refusals <= MostRefusals;

    private bool FollowsRestore => FollowsExtension && lease.MayBeLost && MayRetry;

    private Evidence Gone => new(EvidenceKind.GoneAtExtension, fence, ShowsEnd(lease, fence));

    public static Evidence OfRefusedExtension(in Lease lease, in StoreEffect extension, in StoreRefusal refusal)
    {
        var kind = refusal.ShowsLaterToken(extension) ? EvidenceKind.LaterToken
            : refusal.ShowsLaterExtension(extension) ? EvidenceKind.LaterExpiry
            : refusal.ShowsOtherLease() ? EvidenceKind.OtherLease
            : EvidenceKind.NoLease;
        return new(kind, refusal.Fence, ShowsEnd(lease, refusal.Fence)) { HeldFor = refusal.HeldFor };
    }

    /// <summary>Classifies a refused verification. A recovered lease has ended if the store has another lease, or still
    /// has a fencing counter for the key. An inherited one has ended if the store has a lease that is not
    /// older, or a higher counter.</summary>
    /// <param name="isOnSilo">Whether the machine would adopt the read lock of an upgrade that was undone.</param>
    public static Evidence OfRefusedVerification(in Lease lease, in StoreRefusal refusal, bool isOnSilo)
    {
        if (isOnSilo && lease.State == LeaseState.Recovered && lease.Epoch == Epoch.OfUpgrade
            && refusal.ShowsOtherLease())
        {
            return new(EvidenceKind.OtherLease);
        }

        var hasOther = refusal.Kind != StoreRefusalKind.Absent;
        var hasGoneBack = refusal.Fence.Value != 0 && refusal.Fence < lease.Token;
        return new(EvidenceKind.NotVerified, refusal.Fence, lease.State switch
        {
            LeaseState.Recovered => hasOther || refusal.Fence.Value != 0,
            LeaseState.Inherited => (hasOther && !hasGoneBack) || ShowsEndOfInherited(lease, refusal.Fence),
            _ => ShowsEnd(lease, refusal.Fence),
        });
    }

    public static Evidence OfMissing(in Lease lease, FencingToken fence) => new(
        EvidenceKind.Missing,
        fence,
        lease.State == LeaseState.Inherited ? ShowsEndOfInherited(lease, fence) : ShowsEnd(lease, fence));

    public Evidence OfExclusive(bool hasScope)
    {
        if (FollowsRestore && OfRefusedRestore() is { } obstacle)
        {
            return obstacle;
        }

        // Any load would end a recovered lease that it lacks, although its holder still has the read lock.
        if ((FollowsExtension || lease.State == LeaseState.Recovered)
            && Array.Find(stored, IsUndoneUpgrade) is { } readers)
        {
            return Found(EvidenceKind.Successor, readers);
        }

        if (FollowsExtension && Array.Find(stored, IsWrittenAgain) is { } rewritten)
        {
            return Found(EvidenceKind.Successor, rewritten);
        }

        if (hasScope && Find(each => each == lease.Id) is { } found
            && (FollowsExtension || Epoch.Of(found) != lease.Epoch || found.Token > lease.Token))
        {
            return Found(EvidenceKind.OtherHolds, found);
        }

        return FollowsExtension ? Gone : default;
    }

    /// <param name="recorder">Null if the store has no journals, so that only a new id shows a claim.</param>
    public Evidence OfShared(HolderRecorder? recorder)
    {
        if (FollowsRestore && OfRefusedRestore() is { } obstacle)
        {
            return obstacle;
        }

        // An exclusive lease with the id of a reader is that reader's upgrade.
        if (Find(each => each.IsIn(lease.Id)) is { } upgraded && (FollowsExtension || upgraded.Lease != lease.Former))
        {
            return Found(EvidenceKind.Successor, upgraded);
        }

        var found = Find(each => each.IsSameGroup(lease.Id));
        return (found, refused) switch
        {
            ({ }, _) when lease.IsUnclaimed && found.Token > lease.Token => Found(EvidenceKind.Successor, found),
            ({ }, _) when recorder?.IsChangedElsewhere(found, lease) ?? !lease.IsStoredAs(found.Lease) =>
                Found(EvidenceKind.Successor, found),
            ({ Journal: not null }, _) when !lease.IsStoredAs(found.Lease) => Found(EvidenceKind.EarlierClaim, found),
            (_, StoreCallPurpose.Verify) => new(EvidenceKind.GoneAtVerification),
            (null, StoreCallPurpose.Renew) => Gone,
            (_, StoreCallPurpose.Renew) when MayRetry => new(EvidenceKind.ObstacleGone),
            (_, StoreCallPurpose.Renew) => new(EvidenceKind.GoneAtExtension),
            _ => default,
        };
    }

    /// <summary>Whether a fencing counter shows that another instance has ended a lease. That instance raises the
    /// counter if this machine wrote the lease, and otherwise leaves it unchanged.</summary>
    private static bool ShowsEnd(in Lease lease, FencingToken fence) =>
        lease.State == LeaseState.Recovered ? fence >= lease.Token : lease.IsRaisedElsewhere(fence);

    /// <summary>Whether a fencing counter shows that an inherited lease has ended. The activation that granted it has
    /// stopped, and a release through any other instance raises the fencing counter.</summary>
    private static bool ShowsEndOfInherited(in Lease lease, FencingToken fence) => fence.Value > lease.Fence;

    private Evidence? OfRefusedRestore() =>
        stored is [] && Store.HasMetOtherLease ? new(EvidenceKind.ObstacleGone)
        : Array.Find(stored, IsOutdated) is { } outdated ? Found(EvidenceKind.OutdatedLease, outdated)
        : null;

    /// <summary>Whether a standby has restored a lease that ended before the one in memory began.</summary>
    private bool IsOutdated(RestoredLease found) => found.Token < lease.Token
        && (IsReadLockOfWriter(found) || Ended?.ReasonOf(found.Lease).IsReleaseOrRevoke() == true);

    /// <summary>Whether the activation that wrote this upgrade has undone it, because its caller had left. That raises
    /// the fencing counter to the upgrade's token, which an outdated lease cannot have.</summary>
    private bool IsUndoneUpgrade(RestoredLease found) =>
        !lease.IsGrantedHere && IsReadLockOfWriter(found) && fence >= lease.Token;

    /// <summary>Whether the activation that wrote this lease did not learn the outcome, and has replaced it with a new
    /// lease for the same request.</summary>
    private bool IsWrittenAgain(RestoredLease found) =>
        lease.State == LeaseState.Recovered && found is { Lease.IsOfGroup: false, Left.Ticks: > 0 }
        && found.Lease != lease.Id && found.Request == lease.Request && found.Token > lease.Token;

    private bool IsReadLockOfWriter(RestoredLease found) =>
        found.Lease.IsOfGroup && found.Lease.Service == Service && lease.Id.IsIn(found.Lease);

    private RestoredLease? Find(Predicate<LeaseId> matches) =>
        Array.Find(stored, each => matches(each.Lease) && each.Left > TimeSpan.Zero);

    private Evidence Found(EvidenceKind kind, RestoredLease found) => new(kind, fence) { Found = found };
}
