namespace LockActors.Contracts;

/// <summary>Encodes <see cref="ILockService.LetExpireAsync"/> for a lock grain as a renewal with a zero TTL plus a
/// request context entry.</summary>
/// <remarks>A silo that does not know the entry rejects the renewal without changing or logging anything.</remarks>
internal static class LetExpireEncoding
{
    private const string HoldEntry = "lockactors.let-expire";

    /// <summary>Makes the call. The method is asynchronous so that the entry does not stay in its caller's context.
    /// </summary>
    public static async ValueTask<RenewResult> SendAsync(
        ILockGrain grain, LeaseId lease, RequestId? hold, ClusterFeatures? cluster)
    {
        RequestContext.Set(HoldEntry, EntryValues.Of(hold?.Value ?? Guid.Empty, cluster));
        return await grain.RenewAsync(lease.ToBits(), TimeSpan.Zero).ConfigureAwait(false);
    }

    /// <summary>Whether the current renewal is a let-expire call, and if so for which hold.</summary>
    public static bool TryRead(TimeSpan ttl, out RequestId? hold)
    {
        var named = ttl == TimeSpan.Zero ? EntryValues.ReadId(RequestContext.Get(HoldEntry)) : null;
        hold = named is { } id && id != Guid.Empty ? new RequestId(id) : null;
        return named is not null;
    }

    public static RenewResult ResultOf(LetExpireOutcome outcome) => new()
    {
        Outcome = outcome switch
        {
            LetExpireOutcome.Noted => RenewOutcome.Renewed,
            LetExpireOutcome.NotHeld => RenewOutcome.Lost,
            _ => RenewOutcome.Unavailable,
        },
    };

    /// <param name="result">The grain's answer; null when none came.</param>
    public static LetExpireOutcome OutcomeOf(RenewResult? result) => result?.Outcome switch
    {
        RenewOutcome.Renewed => LetExpireOutcome.Noted,
        RenewOutcome.Lost => LetExpireOutcome.NotHeld,
        RenewOutcome.Rejected => LetExpireOutcome.Unsupported,
        _ => LetExpireOutcome.Unavailable,
    };
}
