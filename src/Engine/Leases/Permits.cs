using System.Diagnostics.CodeAnalysis;

namespace LockActors.Engine;

/// <summary>The permit count of a semaphore. If several lock services share the semaphore, the store counts the
/// permits, and reserves some of them for each service, with fencing tokens for its holders.</summary>
internal struct Permits()
{
    /// <summary>How many fencing tokens for future holders an extension reserves, if the store counts permits.
    /// </summary>
    public const int TokensAtOnce = 16;

    /// <summary>How many fencing tokens an extension reserves where permits are admitted without a write.</summary>
    public const int TokensFromMemory = 1000;

    /// <summary>The most waiters that one write serves, which bounds its size.</summary>
    private const int LargestBatch = 1000;

    public int Taken;

    /// <summary>The most permits that the lease is known to have had at another activation, or before a data loss.
    /// </summary>
    public int Inherited;

    /// <summary>The permits that the store has reserved for this service, or null if it has all permits.</summary>
    public int? Reserved;

    /// <summary>The limit against which the store last checked <see cref="Reserved"/>. Together with the permits of
    /// other services, the reservation may exceed a lower limit.</summary>
    public int CheckedLimit;

    /// <summary>Whether a holder has left since the store last replied.</summary>
    public bool HolderLeftSinceReply;

    /// <summary>The unused fencing tokens, which lie just below the lease's fencing counter.</summary>
    public int TokensLeft;

    /// <summary>Whether the store has yet to confirm that it took spare permits back.</summary>
    public bool IsReturning;

    /// <summary>Whether the store's last reply left waiters unserved, because other services hold or want the
    /// permits. Until a batch is served in full, writes ask for few waiters, and do not record them in advance.
    /// </summary>
    public bool AreScarce;

    /// <summary>Whether an extension under the lease's current id has failed. It may still arrive and set the
    /// reservation that it asked for, so the lease needs a new id before its reservation changes.</summary>
    public bool MayBeResetLate;

    private TimeSpan _refusedAt = LongAgo;

    /// <summary>The most waiters that the next write asks for.</summary>
    public readonly int BatchSize => AreScarce ? TokensAtOnce : LargestBatch;

    /// <summary>Whether this service has unused permits that other services cannot take yet.</summary>
    public readonly bool HasUnreturned => Reserved > Taken || IsReturning;

    public void Inherit(int permits) => Inherited = Math.Max(Inherited, permits);

    public readonly bool HasRoomFor(LockRequest request) => Taken + request.Permits <= request.Limit;

    public readonly bool Fits(LockRequest request) =>
        HasRoomFor(request) && (Reserved is null || IsReservedFor(request));

    /// <summary>Since when the reservation needs an update, because the next waiter needs more permits or some are
    /// unused. Null if the reservation is right.</summary>
    public readonly TimeSpan? QuotaStaleSince(Waiter? next, in Lease lease)
    {
        if (LacksFor(next))
        {
            // The store's last refusal says nothing about a higher limit.
            return next.Request.Limit > CheckedLimit ? LongAgo : _refusedAt;
        }

        return HasUnreturned ? lease.CountedFrom : null;
    }

    /// <summary>The number of permits that an extension requests. Permits that it returns are no longer granted here,
    /// because another service may take them before the reply arrives.</summary>
    public int Ask(Waiter? next)
    {
        var permits = LacksFor(next) ? Taken + next.Request.Permits : Taken;
        IsReturning |= permits < Reserved;
        Reserved = permits < Reserved ? permits : Reserved;
        return permits;
    }

    public void OnExtended(in StoreEffect effect, int permits, TimeSpan now)
    {
        IsReturning = false;
        HolderLeftSinceReply = false;
        CheckedLimit = effect.Limit;
        if (effect.Permits > 0 && Reserved is not null)
        {
            Reserved = permits;
            TokensLeft = effect.MoreTokens;
            _refusedAt = Reserved < effect.Permits ? now : LongAgo;
        }
    }

    /// <summary>Whether the next waiter has room here, and needs permits or a token from the store.</summary>
    public readonly bool LacksFor([NotNullWhen(true)] Waiter? next) =>
        next is { Request: { Mode: LockMode.Semaphore } request } && HasRoomFor(request) && !Fits(request);

    /// <summary>Whether the reservation covers a request. One that allows mixed limits gets a released permit only
    /// after a store call, because other services may have taken more than its limit allows since the permit was
    /// reserved.</summary>
    private readonly bool IsReservedFor(LockRequest request) => Taken + request.Permits <= Reserved && TokensLeft > 0
        && request.Limit >= CheckedLimit && !(request.AllowMixedLimits && HolderLeftSinceReply);
}
