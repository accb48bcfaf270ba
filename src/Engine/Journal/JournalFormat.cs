using System.Globalization;
using System.Text;

namespace LockActors.Engine;

/// <summary>Formats and parses the text of a <see cref="HolderJournal"/>, which is the same in every store.</summary>
/// <remarks>Each line ends with a line feed, and times are in milliseconds. The holder's name is last because it may
/// contain spaces. The Redis script reads the last two fields of the last line. Another format needs another tag than
/// <c>C1</c>, so that this parser treats its holders as unknown.
/// <code>
/// H LEASE REQUEST SCOPE TOKEN GRANTED_AT UNTIL TTL IS_DONE NAME     a holder was admitted or has changed
/// M LEASE                                                           that holder allows mixed limits
/// E LEASE                                                           that id is no longer in use
/// C1 AT TTL LIMIT UNKNOWN_FOR ONLY_READERS LEASE VERSION            the end of a write
/// </code></remarks>
internal static class JournalFormat
{
    private const int HolderFields = 10;
    private const int FewLines = 16;

    private static readonly CultureInfo Culture = CultureInfo.InvariantCulture;

    /// <summary>This thread's buffer for short writes.</summary>
    [ThreadStatic]
    private static StringBuilder? _spare;

    /// <summary>Formats the lines of one write.</summary>
    public static string Write(ReadOnlySpan<HolderRecord> holders, ReadOnlySpan<LeaseId> ended, in JournalCommit commit)
    {
        var text = holders.Length + ended.Length <= FewLines ? (_spare ??= new()).Clear() : new StringBuilder();
        foreach (var lease in ended)
        {
            text.Append(Culture, $"E {lease.ToBits():N}\n");
        }

        foreach (ref readonly var holder in holders)
        {
            var scope = holder.Scope.IsNone ? "" : holder.Scope.Reveal();
            text.Append(Culture, $"H {holder.Lease.ToBits():N} {holder.Request.Value:N} {scope} {holder.Token.Value} ");
            text.Append(Culture, $"{RoundDown(holder.GrantedAt)} {RoundUp(holder.Until)} {RoundUp(holder.Ttl)} ");
            text.Append(Culture, $"{(holder.IsDone ? 1 : 0)} {holder.Name.Value}\n");
            if (holder.MixesLimits)
            {
                text.Append(Culture, $"M {holder.Lease.ToBits():N}\n");
            }
        }

        // Each time is rounded in the direction that lets holders last longer.
        text.Append(Culture, $"C1 {RoundDown(commit.At)} {RoundDown(commit.Ttl)} {commit.Limit} ");
        text.Append(Culture, $"{RoundUp(commit.UnknownFor)} {(commit.LacksOnlyReaders ? 1 : 0)} ");
        text.Append(Culture, $"{commit.Lease.ToBits():N} {commit.Version}\n");
        return text.ToString();
    }

    /// <returns>Null if the text does not end with a commit.</returns>
    public static JournalCommit? ReadLastCommit(string text)
    {
        var start = text.AsSpan().TrimEnd('\n').LastIndexOf('\n') + 1;
        return text[start..].Split(' ', '\n')
                is ["C1", var at, var ttl, var limit, var unknown, var readers, var id, var number, ""]
            && TimeOf(at) is { } writtenAt && TimeOf(ttl) is { } leaseTtl && TimeOf(unknown) is { } unknownFor
            && int.TryParse(limit, NumberStyles.None, Culture, out var permits)
            && LeaseId.TryParse(id, out var lease)
            && long.TryParse(number, NumberStyles.None, Culture, out var version)
            ? new(writtenAt, leaseTtl, permits, unknownFor, lease, version) { LacksOnlyReaders = readers == "1" }
            : null;
    }

    /// <summary>Replays a journal.</summary>
    /// <returns>The holders that have not ended, or null if the text is damaged.</returns>
    public static IReadOnlyCollection<HolderRecord>? ReadHolders(string text)
    {
        var holders = new Dictionary<LeaseId, HolderRecord>();
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var fields = line.Split(' ', HolderFields);
            if (HolderOf(fields) is { } holder)
            {
                holders[holder.Lease] = holder;
            }
            else if (fields is ["E", var id] && LeaseId.TryParse(id, out var ended))
            {
                holders.Remove(ended);
            }
            else if (fields is ["M", var of] && LeaseId.TryParse(of, out var lease)
                && holders.TryGetValue(lease, out var mixing))
            {
                holders[lease] = mixing with { MixesLimits = true };
            }
            else if (fields[0] != "C1")
            {
                return null;
            }
        }

        return holders.Values;
    }

    /// <summary>Reads the ids that the shared lease itself has had, oldest first.</summary>
    public static IEnumerable<LeaseId> ReadFormerIds(string text) =>
        ReadEndedIds(text).Where(static id => id.IsOfGroup);

    /// <summary>Reads the holders that have ended, oldest first. A later line may have admitted one again.</summary>
    public static IEnumerable<LeaseId> ReadEndedHolders(string text) =>
        ReadEndedIds(text).Where(static id => !id.IsOfGroup);

    /// <summary>Reads the last record of one holder, without parsing the whole journal.</summary>
    /// <returns>Null if the holder has ended, or is not listed.</returns>
    public static HolderRecord? FindHolder(string text, LeaseId holder)
    {
        var id = $"{holder.ToBits():N}";
        var start = text.LastIndexOf($"H {id} ", StringComparison.Ordinal);
        return start < 0 || text.AsSpan(start).Contains($"\nE {id}\n", StringComparison.Ordinal)
            ? null
            : HolderOf(text[start..text.IndexOf('\n', start)].Split(' ', HolderFields));
    }

    private static IEnumerable<LeaseId> ReadEndedIds(string text) =>
        from line in text.Split('\n')
        let id = line is ['E', ' ', .. var digits] && LeaseId.TryParse(digits, out var ended) ? ended : default
        where !id.IsNone
        select id;

    private static HolderRecord? HolderOf(string[] fields)
    {
        if (fields is not ["H", var id, var asked, var scope, var number, var from, var to, var ttl, var done, var name]
            || !LeaseId.TryParse(id, out var lease)
            || !Guid.TryParseExact(asked, "N", out var request)
            || !long.TryParse(number, NumberStyles.None, Culture, out var token)
            || TimeOf(from) is not { } grantedAt || TimeOf(to) is not { } until || TimeOf(ttl) is not { } holderTtl)
        {
            return null;
        }

        return new(
            lease,
            new RequestId(request),
            ReentrancyScope.TryParse(scope, out var reentrancyScope) ? reentrancyScope : default,
            new FencingToken(token),
            grantedAt,
            until,
            holderTtl,
            IsDone: done == "1",
            HolderName.TryParse(name, out var holder, out _) ? holder : default);
    }

    private static TimeSpan? TimeOf(string text)
    {
        // Sums of a few such times must not overflow.
        const long Longest = long.MaxValue / TimeSpan.TicksPerMillisecond / 8;
        return long.TryParse(text, NumberStyles.AllowLeadingSign, Culture, out var milliseconds)
            && milliseconds is > -Longest and < Longest
            ? TimeSpan.FromMilliseconds(milliseconds)
            : null;
    }

    private static long RoundUp(TimeSpan time) => (long)Math.Ceiling(time.TotalMilliseconds);

    private static long RoundDown(TimeSpan time) => (long)Math.Floor(time.TotalMilliseconds);
}
