using System.Globalization;
using System.Text;

namespace LockActors.Engine;

/// <summary>Formats and parses the <see cref="HolderJournal"/> of an exclusive lease with a re-entrancy scope, which
/// lists the scope's holds. Every write is a snapshot. A lease without a scope has one only once its holder is done.
/// </summary>
/// <remarks>Its version is the lease's last fencing token. A process that does not write the journal adds a token when
/// it claims the lease, which makes the journal out of date.
/// <code>
/// S STATE REQUEST       a hold, oldest first; STATE is U, H, D or E for a HoldState
/// C1 ...                the end of the write, as in JournalFormat
/// </code></remarks>
internal static class ScopeJournal
{
    private const string StateLetters = "UHDE";

    /// <summary>Combines the journals that several masters have of one lease. The journals of a scope can come from
    /// several activations, so they are concatenated. For any other lease, the latest journal is used.</summary>
    public static string Merge(IReadOnlyList<string> oldestFirst) =>
        oldestFirst[^1].StartsWith("S ", StringComparison.Ordinal)
            ? string.Concat(oldestFirst.Distinct())
            : oldestFirst[^1];

    /// <summary>Creates the journal for a write of the lease.</summary>
    public static HolderJournal Write(
        IEnumerable<(RequestId Request, HoldState State)> holds, in StoreEffect write, TimeSpan now)
    {
        var text = new StringBuilder();
        foreach (var (request, state) in holds)
        {
            text.Append(CultureInfo.InvariantCulture, $"S {StateLetters[(int)state]} {request.Value:N}\n");
        }

        var commit = new JournalCommit(
            now, write.Ttl, Limit: 0, UnknownFor: default, write.Lease, write.LastToken.Value);
        return new(null, text.Append(JournalFormat.Write([], [], commit)).ToString(), commit);
    }

    /// <summary>Creates the journal of a lease without a scope, whose only hold is done. Every activation writes the
    /// same version, so that no store refuses the write as outdated.</summary>
    public static HolderJournal WriteDone(in StoreEffect write, TimeSpan now) =>
        Write([(write.Request, HoldState.Done)], write with { Fence = write.Token, MoreTokens = 0 }, now);

    /// <summary>Reads the holds that are done. No write clears that mark, so an outdated journal counts too.</summary>
    public static IEnumerable<RequestId> DoneHoldsOf(RestoredLease lease) =>
        from hold in Parse(lease.Journal?.Text ?? "") ?? []
        where hold.Value == HoldState.Done
        select hold.Key;

    /// <summary>Marks those of a holder's holds that the stored lease lists as done.</summary>
    public static void MarkDoneHolds(RestoredLease lease, Holder holder)
    {
        foreach (var hold in lease.Journal is null ? [] : DoneHoldsOf(lease))
        {
            holder.MarkDone(hold);
        }
    }

    /// <summary>Reads the holds of a lease from its journal, or from the concatenated journals of several masters.
    /// </summary>
    /// <returns>Null if the journal is missing, damaged or out of date.</returns>
    public static OrderedDictionary<RequestId, HoldState>? Read(RestoredLease lease) =>
        lease.Journal is var (text, commit) && commit.UnknownFor <= TimeSpan.Zero
            && commit.Version == lease.Token.Value + lease.TokenBlock - 1
            ? Parse(text)
            : null;

    /// <summary>Reads the holds of a lease. Without a journal, they are known only if it was never re-entered.
    /// </summary>
    /// <returns>Null if they are unknown.</returns>
    public static OrderedDictionary<RequestId, HoldState>? HoldsOf(RestoredLease lease) =>
        Read(lease) ?? (lease.IsReentered ? null : new() { [lease.Request] = HoldState.Held });

    /// <summary>Adds a hold, or moves it on to a later state.</summary>
    public static void Advance(
        this OrderedDictionary<RequestId, HoldState> holds, RequestId request, HoldState state) =>
        holds[request] = holds.TryGetValue(request, out var known) && known > state ? known : state;

    private static OrderedDictionary<RequestId, HoldState>? Parse(string text)
    {
        var holds = new OrderedDictionary<RequestId, HoldState>();
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var fields = line.Split(' ');
            if (fields is ["S", [var letter], var id] && Guid.TryParseExact(id, "N", out var request)
                && StateLetters.IndexOf(letter, StringComparison.Ordinal) is >= 0 and var state)
            {
                holds.Advance(new(request), (HoldState)state);
            }
            else if (fields[0] != "C1")
            {
                return null;
            }
        }

        return holds.Count > 0 ? holds : null;
    }
}
