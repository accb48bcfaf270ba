using LockActors.Actors;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>What one master knows of a key.</summary>
/// <param name="Held">The lock's value; empty when it is free.</param>
/// <param name="Left">How much longer it lasts.</param>
/// <param name="Fence">The text of the fence; empty when there is none.</param>
/// <param name="MayHaveEnded">Whether it is shared, and only an earlier master has heard from its holders.</param>
internal readonly record struct MasterState(string Held, TimeSpan Left, string Fence, bool MayHaveEnded = false)
{
    /// <summary>How long a foreign client keeps the key; null when none has it.</summary>
    public TimeSpan? Outside =>
        Held.Length == 0 || FenceRecord.LeaseOf(Fence, Held, Left) is not null ? null
        : Left > TimeSpan.Zero ? Left
        : TimeSpan.MaxValue;

    /// <summary>How long a third-party client keeps the key on a majority of the masters; null if none does.</summary>
    public static TimeSpan? OutsideOn(IEnumerable<MasterState> states, int majority) =>
        states.Select(static state => state.Outside).OrderDescending().ElementAtOrDefault(majority - 1);

    /// <summary>The leases of the lock, on a Redis that is not part of a quorum.</summary>
    public StoredState ToStoredState()
    {
        var shares = FenceRecord.SharesIn(Held, Left);
        var lease = FenceRecord.LeaseOf(Fence, Held, Left) is { } found
            ? found with { MayHaveEnded = MayHaveEnded }
            : null;
        return new StoredState(IsKnown: true, lease, FenceRecord.TokenOf(Fence))
        {
            Readers = [.. shares.Select(static share => share.Lease)],
            Shares = shares,
        };
    }

    /// <summary>Reads <c>{value, milliseconds, fence[, 1]}</c>; null where it is something else.</summary>
    public static MasterState? Of(RedisResult reply)
    {
        if (reply.Length is not (3 or 4) || reply[0].Length >= 0 || reply[1].Length >= 0 || reply[2].Length >= 0
            || !((RedisValue)reply[1]).TryParse(out long left))
        {
            return null;
        }

        return new MasterState(
            (string?)reply[0] ?? "",
            left < 0 ? TimeSpan.Zero : Expiry.In(left),
            (string?)reply[2] ?? "",
            MayHaveEnded: reply.Length == 4);
    }
}
