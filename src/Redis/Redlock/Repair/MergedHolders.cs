using LockActors.Engine;

namespace LockActors.Redis.Redlock;

/// <summary>The holders of a shared lease according to the complete journals that a majority of the masters has under
/// different ids.</summary>
/// <remarks>Each admission, renewal and release that was acknowledged has reached one of these masters, and a claim
/// replaces only a journal that its writer has read. So every valid holder is in one of the journals, and a holder that
/// is in all of them has had no acknowledged release. Any other may be valid or released, and counts as unknown until
/// its record expires.</remarks>
internal sealed class MergedHolders
{
    private readonly Listing[] _listings;

    private MergedHolders(Listing[] listings) => _listings = listings;

    /// <summary>The masters that have these journals.</summary>
    public MasterAnswer[] Votes => Array.ConvertAll(_listings, static listing => listing.Vote);

    /// <summary>Chooses the journals of a majority, if possible one that agrees on all holders.</summary>
    /// <param name="votes">The voters that have the lease under any id.</param>
    /// <returns>Null if no majority of the masters has complete journals with the same limit.</returns>
    public static MergedHolders? Find(MasterAnswer[] votes, int majority)
    {
        Listing[] all = [.. votes.Select(Listing.Of).OfType<Listing>()];
        return all.Select(one => Array.FindAll(all, one.AgreesWith))
            .Concat(all.Select(one => Array.FindAll(all, one.HasLimitOf)))
            .FirstOrDefault(same => same.Length >= majority) is { } listings ? new(listings) : null;
    }

    /// <summary>Writes a snapshot that gives each holder the latest of its expiries.</summary>
    /// <param name="left">The remaining time of the lease.</param>
    public string ToJournal(LeaseId lease, long version, TimeSpan left)
    {
        var now = _listings.Max(static listing => listing.ReadAt);
        var disputed = _listings.SelectMany(static listing => listing.ValidHolders)
            .Where(holder => !Array.TrueForAll(_listings, listing => listing.ValidHolders.Contains(holder)))
            .Select(static holder => holder.Lease)
            .ToHashSet();
        var byDispute = _listings.SelectMany(listing => listing.HoldersOnClock(now))
            .GroupBy(static holder => holder.Lease)
            .Select(static records => records.MaxBy(static record => record.Until))
            .ToLookup(holder => disputed.Contains(holder.Lease));
        var unknownFor = byDispute[true].Select(holder => holder.Until - now).DefaultIfEmpty().Max();
        var formerIds = _listings.SelectMany(static listing => JournalFormat.ReadFormerIds(listing.Journal.Text))
            .Concat(_listings.Select(static listing => listing.Journal.Commit.Lease))
            .Distinct();
        var commit = new JournalCommit(now, left, _listings[0].Journal.Commit.Limit, unknownFor, lease, version);
        return JournalFormat.Write([.. byDispute[false]], [.. formerIds], commit);
    }

    /// <summary>The complete journal of one master, with its holders.</summary>
    private sealed class Listing
    {
        private readonly IReadOnlyCollection<HolderRecord> _holders;

        private Listing(MasterAnswer vote, StoredJournal journal, IReadOnlyCollection<HolderRecord> holders)
        {
            _holders = holders;
            Vote = vote;
            Journal = journal;
            ReadAt = journal.Commit.At + journal.AgeAt(vote.State.Left);
            ValidHolders =
            [
                .. holders.Where(holder => holder.Until > ReadAt)
                    .Select(static holder => holder with { GrantedAt = default, Until = default, Ttl = default }),
            ];
        }

        public MasterAnswer Vote { get; }

        public StoredJournal Journal { get; }

        /// <summary>A lower bound of the time of the read, on the clock of the journal's writer.</summary>
        public TimeSpan ReadAt { get; }

        /// <summary>The records that have not expired, without their times.</summary>
        public HashSet<HolderRecord> ValidHolders { get; }

        /// <returns>Null if the master has no journal, or one that may lack holders.</returns>
        public static Listing? Of(MasterAnswer vote) =>
            vote.State.HasSharedLease(out var id)
            && vote.State.JournalOf(id, vote.State.Left) is { Commit.UnknownFor.Ticks: <= 0 } journal
            && JournalFormat.ReadHolders(journal.Text) is { } holders
                ? new(vote, journal, holders)
                : null;

        public bool HasLimitOf(Listing other) => Journal.Commit.Limit == other.Journal.Commit.Limit;

        public bool AgreesWith(Listing other) => HasLimitOf(other) && ValidHolders.SetEquals(other.ValidHolders);

        /// <summary>Converts the holders' times to a clock that showed <paramref name="now"/> at the read.</summary>
        public IEnumerable<HolderRecord> HoldersOnClock(TimeSpan now) => _holders.Select(
            holder => holder with { GrantedAt = holder.GrantedAt - ReadAt + now, Until = holder.Until - ReadAt + now });
    }
}
