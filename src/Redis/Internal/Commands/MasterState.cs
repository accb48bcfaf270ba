using LockActors.Actors;
using LockActors.Engine;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>The state of one lock on one master.</summary>
/// <param name="Held">The value of the lock's key; empty if the lock is free.</param>
/// <param name="Left">The key's remaining time.</param>
/// <param name="Fence">The value of the fencing counter key; empty if there is none.</param>
/// <param name="MayHaveEnded">Whether the lock is shared, and its holders have not renewed since a failover.</param>
internal readonly record struct MasterState(string Held, TimeSpan Left, string Fence, bool MayHaveEnded = false)
{
    /// <summary>How far the expiries of a lock and its journal may differ, although one script set both. A stall
    /// of Redis does not add to the difference (see <c>expiries.lua</c>).</summary>
    private static readonly TimeSpan ExpiryTolerance = TimeSpan.FromMilliseconds(100);

    /// <summary>The text and the remaining time of each holder journal, or null if there are none.</summary>
    private (string? Text, TimeSpan Left)[]? Journals { get; init; }

    public FencingToken Counter => FenceRecord.TokenOf(Fence);

    /// <summary>Whether the value is a single lease of LockActors.</summary>
    public bool IsLease => FenceRecord.Describes(Fence, Held);

    /// <summary>How much longer a third-party client holds the key, or null if none does.</summary>
    public TimeSpan? ThirdPartyLeft =>
        Held.Length == 0 || FenceRecord.LeaseOf(Fence, Held, Left) is not null ? null : LeftOrForever;

    /// <summary>The key's remaining time, or <see cref="TimeSpan.MaxValue"/> if it has no expiry.</summary>
    public TimeSpan LeftOrForever => Left > TimeSpan.Zero ? Left : TimeSpan.MaxValue;

    /// <summary>How much longer a third-party client holds the key on a majority of the masters, or null if none
    /// does.</summary>
    public static TimeSpan? ThirdPartyLeftOn(IEnumerable<MasterState> states, int majority) =>
        states.Select(static state => state.ThirdPartyLeft).OrderDescending().ElementAtOrDefault(majority - 1);

    /// <summary>The leases of the lock, on a Redis that is not part of a quorum.</summary>
    public StoredState ToStoredState()
    {
        var shares = FenceRecord.SharesIn(Held, Left);
        var lease = FenceRecord.LeaseOf(Fence, Held, Left) is { } found
            ? found with { MayHaveEnded = MayHaveEnded }
            : null;
        var state = this;
        var leases = shares is [] && lease is not null ? [(lease.Lease, Left, 0)] : shares;
        return new StoredState(IsKnown: true, lease, FenceRecord.TokenOf(Fence))
        {
            Readers = [.. shares.Select(static share => share.Lease)],
            Shares = shares,
            Journals = [.. leases.Select(each => state.JournalOf(each.Lease, each.Left)).OfType<StoredJournal>()],
        };
    }

    /// <summary>Finds the holder journal of a lease. If the lease outlasts it, a process without journals has extended
    /// the lease, and may have changed its holders.</summary>
    public StoredJournal? JournalOf(LeaseId lease, TimeSpan leaseLeft)
    {
        foreach (var (text, left) in Journals ?? [])
        {
            if (StoredJournal.Of(text, lease) is { } journal)
            {
                var isOutlasted = leaseLeft > left + ExpiryTolerance;
                return isOutlasted ? StoredJournal.WithoutHolders(journal.Commit, leaseLeft) : journal;
            }
        }

        return null;
    }

    /// <summary>Whether the value is the id of a shared lease, as it is stored on a master of a quorum.</summary>
    public bool HasSharedLease(out LeaseId lease) => LeaseId.TryParse(Held, out lease) && lease.IsOfGroup;

    /// <summary>Whether the master has a lease, also if it has been renamed or upgraded.</summary>
    public bool HasUnderAnyId(LeaseId lease) =>
        Held.StartsWith(lease.Reveal()[..FenceRecord.IdentityDigits], StringComparison.Ordinal);

    /// <summary>Whether a lease id is the lock's value, or occurs in one of its journals.</summary>
    public bool Mentions(LeaseId lease) => Held == lease.Reveal()
        || (Journals ?? []).Any(journal => journal.Text?.Contains(lease.Reveal(), StringComparison.Ordinal) == true);

    /// <summary>The holder journal of a quorum's lease as it is stored; null if there is none.</summary>
    public JournalReading? CopyJournalOf(LeaseId lease) =>
        Journals is [({ } text, var left)] && StoredJournal.Of(text, lease) is { } journal
            ? new(text, journal.Commit.Version, Left > left ? Left - left : TimeSpan.Zero)
            : null;

    /// <summary>Parses <c>{value, milliseconds, fence[, may have ended, journals]}</c>, or returns null for any other
    /// reply.</summary>
    public static MasterState? Of(RedisResult reply)
    {
        if (reply.Length is not (3 or 5) || reply[0].Length >= 0 || reply[1].Length >= 0 || reply[2].Length >= 0
            || !((RedisValue)reply[1]).TryParse(out long left))
        {
            return null;
        }

        return new MasterState(
            (string?)reply[0] ?? "",
            left < 0 ? TimeSpan.Zero : TtlConverter.In(left),
            (string?)reply[2] ?? "",
            MayHaveEnded: reply.Length == 5 && (int)reply[3] == 1)
        {
            Journals = reply.Length == 5 ? [.. ((RedisResult[])reply[4]!).Chunk(2).Select(ReadJournal)] : null,
        };

        static (string?, TimeSpan) ReadJournal(RedisResult[] pair) =>
            ((string?)pair[0], TtlConverter.In(Math.Max(0, (long)pair[1])));
    }
}
