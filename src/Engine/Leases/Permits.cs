namespace LockActors.Engine;

/// <summary>The permits of a semaphore. Where several services take them, the store counts, and gives each service a
/// part, with tokens for its holders.</summary>
internal struct Permits()
{
    /// <summary>How many tokens for further holders an extension takes from such a store.</summary>
    public const int TokensAtOnce = 16;

    /// <summary>How many there are; 0 for readers, and while that is not known.</summary>
    public int Limit;
    public int Taken;

    /// <summary>The part of this service; null where it has all.</summary>
    public int? Reserved;
    public int TokensLeft;

    /// <summary>Whether the store has yet to confirm that it took spare permits back.</summary>
    public bool IsReturning;

    private TimeSpan _refusedAt = LongAgo;

    /// <summary>Whether other services cannot have some permits that no holder here has.</summary>
    public readonly bool HasUnreturned => Reserved > Taken || IsReturning;

    public readonly bool HasRoomFor(LockRequest request) => Taken + request.Permits <= request.Limit;

    public readonly bool Fits(LockRequest request) =>
        HasRoomFor(request) && (Reserved is null || (Taken + request.Permits <= Reserved && TokensLeft > 0));

    /// <summary>Since when the store should be told: that the next waiter needs more, or that some are spare. Null when
    /// the part is right.</summary>
    public readonly TimeSpan? UntoldSince(Waiter? next, in Lease lease) =>
        LacksFor(next) ? _refusedAt : HasUnreturned ? lease.CountedFrom : null;

    /// <summary>How many an extension asks for. The ones that it gives back are given to no holder from now on: another
    /// service may have them before the store answers here.</summary>
    public int Ask(Waiter? next)
    {
        var permits = LacksFor(next) ? Taken + next!.Request.Permits : Taken;
        IsReturning |= permits < Reserved;
        Reserved = permits < Reserved ? permits : Reserved;
        return permits;
    }

    public void OnExtended(in StoreEffect effect, int permits, TimeSpan now)
    {
        IsReturning = false;
        if (effect.Permits > 0 && Reserved is not null)
        {
            Reserved = permits == 0 ? effect.Permits : permits;
            TokensLeft = effect.MoreTokens;
            _refusedAt = Reserved < effect.Permits ? now : LongAgo;
        }
    }

    private readonly bool LacksFor(Waiter? next) =>
        next is { Request: { Mode: LockMode.Semaphore } request } && HasRoomFor(request) && !Fits(request);
}
