using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>What to do with a lock on a master, ready to be sent to as many as there are.</summary>
/// <param name="Verb">What to do.</param>
/// <param name="Key">The lock.</param>
/// <param name="Keys">Its keys in Redis.</param>
/// <param name="Values">The verb's arguments.</param>
internal sealed record LeaseCommand(LeaseVerb Verb, LockKey Key, RedisKey[] Keys, RedisValue[] Values)
{
    /// <summary>Which argument of <see cref="LeaseScripts.Extend"/> says whether to place the lease again.</summary>
    private const int Again = 5;

    /// <summary>The lease that this may put on a master, or that it removes; none where it does neither.</summary>
    public LeaseId Lease { get; init; }

    /// <summary>The highest token of the lease to place; none where none is placed.</summary>
    public FencingToken Token { get; init; }

    /// <summary>Whether this may give the lock to another holder.</summary>
    public bool Places => Verb == LeaseScripts.PlaceNew || Verb == LeaseScripts.Place || Verb == LineScripts.Queue;

    /// <summary>Whether a holder or an operator counts on this. A released lease has no holder, and may come back.
    /// </summary>
    public bool MustOutlastFailover => (Places || Extends || Verb == RevokeScript.Revoke) && !IsReclaim;

    /// <summary>Whether this puts a lease back in a grace period, which is too short to wait for replicas.</summary>
    public bool IsReclaim { get; init; }

    private bool Extends => Verb == LeaseScripts.Extend || Verb == ReaderScripts.ExtendShared;

    /// <summary>The longest that a lease can have left; zero if that does not matter.</summary>
    public TimeSpan Longest { get; init; }

    /// <summary>The same for a master that may not place leases; null where nothing is left of it.</summary>
    public LeaseCommand? WithoutPlacing()
    {
        if (!Extends)
        {
            return null;
        }

        RedisValue[] values = [.. Values];
        values[Again] = 0;
        return this with { Values = values };
    }
}
