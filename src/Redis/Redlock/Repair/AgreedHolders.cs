using LockActors.Engine;

namespace LockActors.Redis.Redlock;

/// <summary>The holders of a shared lease that a majority of the masters lists alike, although under different ids.
/// </summary>
/// <remarks>Each admission, renewal and release that was acknowledged has reached one of these masters, and a claim
/// replaces only a journal that its writer has read. So the list has every valid holder, and none whose release was
/// acknowledged.</remarks>
internal sealed class AgreedHolders
{
    private readonly Listing[] _listings;

    private AgreedHolders(Listing[] listings) => _listings = listings;

    /// <summary>The masters that list these holders.</summary>
    public MasterAnswer[] Votes => Array.ConvertAll(_listings, static listing => listing.Vote);

    /// <param name="votes">The voters that have the lease under any id.</param>
    /// <returns>Null if no majority of the masters has complete journals with the same holders.</returns>
    public static AgreedHolders? Find(MasterAnswer[] votes, int majority)
    {
        Listing[] all =
            [.. votes.Select(Listing.Of).OfType<Listing>().OrderBy(static each => each.Journal.Commit.Version)];
        return all.Select(one => Array.FindAll(all, one.AgreesWith)).Where(same => same.Length >= majority)
            .Select(static same => new AgreedHolders(same)).FirstOrDefault();
    }

    /// <summary>Writes a snapshot that gives each holder the latest of its expiries.</summary>
    /// <param name="left">The remaining time of the lease.</param>
    public string ToJournal(LeaseId lease, long version, TimeSpan left)
    {
        var latest = _listings[^1];
        var now = _listings.Max(static listing => listing.ReadAt);
        var holders = _listings.SelectMany(listing => listing.HoldersOnClock(now))
            .GroupBy(static holder => holder.Lease)
            .Select(static records => records.MaxBy(static record => record.Until));
        var formerIds = _listings.SelectMany(static listing => JournalFormat.ReadFormerIds(listing.Journal.Text))
            .Concat(_listings.Select(static listing => listing.Journal.Commit.Lease))
            .Distinct();
        var commit = latest.Journal.Commit with { At = now, Ttl = left, Lease = lease, Version = version };
        return JournalFormat.Write([.. holders], [.. formerIds], commit);
    }

    /// <summary>The complete journal of one master, with its holders.</summary>
    private sealed record Listing(MasterAnswer Vote, StoredJournal Journal, IReadOnlyCollection<HolderRecord> Holders)
    {
        /// <summary>A lower bound of the time of the read, on the clock of the journal's writer.</summary>
        public TimeSpan ReadAt => Journal.Commit.At + Journal.AgeAt(Vote.State.Left);

        /// <summary>The records that have not expired, without their times.</summary>
        private IEnumerable<HolderRecord> ValidHolders => Holders.Where(holder => holder.Until > ReadAt)
            .Select(static holder => holder with { GrantedAt = default, Until = default, Ttl = default });

        /// <returns>Null if the master has no journal, or one that may lack holders.</returns>
        public static Listing? Of(MasterAnswer vote) =>
            vote.State.HasSharedLease(out var id)
            && vote.State.JournalOf(id, vote.State.Left) is { Commit.UnknownFor.Ticks: <= 0 } journal
            && JournalFormat.ReadHolders(journal.Text) is { } holders
                ? new(vote, journal, holders)
                : null;

        public bool AgreesWith(Listing other) =>
            Journal.Commit.Limit == other.Journal.Commit.Limit
            && ValidHolders.ToHashSet().SetEquals(other.ValidHolders);

        /// <summary>Converts the holders' times to a clock that showed <paramref name="now"/> at the read.</summary>
        public IEnumerable<HolderRecord> HoldersOnClock(TimeSpan now) => Holders.Select(
            holder => holder with { GrantedAt = holder.GrantedAt - ReadAt + now, Until = holder.Until - ReadAt + now });
    }
}
