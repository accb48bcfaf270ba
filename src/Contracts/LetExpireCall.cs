namespace LockActors.Contracts;

/// <summary>How <see cref="ILockService.LetExpireAsync"/> travels to a lock grain: as a renewal by no time, with an
/// entry of its own in the request context.</summary>
/// <remarks>A gateway or silo of an earlier release cannot read a message for a new grain method, and logs a warning
/// for each. This message it reads: it ignores the entry, and rejects the renewal without a change or a log.</remarks>
internal static class LetExpireCall
{
    private const string HoldEntry = "lockactors.let-expire";

    /// <summary>Makes the call. The method is asynchronous so that the entry does not stay in its caller's context.
    /// </summary>
    public static async ValueTask<RenewResult> SendAsync(ILockGrain grain, LeaseId lease, RequestId? hold)
    {
        RequestContext.Set(HoldEntry, hold?.Value ?? Guid.Empty);
        return await grain.RenewAsync(lease.ToBits(), TimeSpan.Zero).ConfigureAwait(false);
    }

    /// <summary>Whether the renewal that a grain is serving is such a call, and which hold it names.</summary>
    public static bool TryRead(TimeSpan ttl, out RequestId? hold)
    {
        var named = ttl == TimeSpan.Zero ? RequestContext.Get(HoldEntry) as Guid? : null;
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
