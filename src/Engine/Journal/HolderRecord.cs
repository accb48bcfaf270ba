namespace LockActors.Engine;

/// <summary>What a <see cref="HolderJournal"/> says about one reader or holder of permits. Times are on the monotonic
/// clock of the journal's writer.</summary>
/// <param name="Lease">The holder's lease id, which also encodes its number of permits.</param>
/// <param name="Token">The fencing token of a holder of permits. None for a reader, which has that of the lease.
/// </param>
/// <param name="Until">The latest time until which the holder may have been promised its lock.</param>
/// <param name="IsDone">Whether the holder has finished, and lets its lease expire.</param>
/// <param name="MixesLimits">See <see cref="LockRequest.AllowMixedLimits"/>.</param>
internal readonly record struct HolderRecord(
    LeaseId Lease,
    RequestId Request,
    ReentrancyScope Scope,
    FencingToken Token,
    TimeSpan GrantedAt,
    TimeSpan Until,
    TimeSpan Ttl,
    bool IsDone,
    HolderName Name,
    bool MixesLimits = false)
{
    /// <summary>Whether the holder is recorded only for the confirm window (<see cref="GrantState.HasShortRecord"/>).
    /// Any other grant is recorded for most of its TTL.</summary>
    public bool IsShort => 2 * (Until - GrantedAt) < Ttl;
}
