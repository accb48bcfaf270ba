using System.Globalization;
using System.Text.Unicode;
using LockActors.Engine;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Formats and parses the value of a fencing counter key:
/// <c>LAST|FIRST|LEASE|REQUEST|SCOPE|HOLDER</c>.</summary>
/// <remarks>A plus sign follows the request if the lease has been re-entered, and the scope may be empty. The holder's
/// name is last because it may contain anything. A stored record may lack SCOPE and its bar, so a fifth part that is
/// not a scope belongs to a name that contains a bar.</remarks>
internal static class FenceRecord
{
    /// <summary>How many digits of a lease id stay when a shared lease is renamed or upgraded.</summary>
    public const int IdentityDigits = 16;

    private const int Parts = 6;
    private const int PartsWithoutScope = 5;
    private const char Reentered = '+';

    /// <summary>The longest record without the holder's name, which takes at most three bytes for each UTF-16 code
    /// unit.</summary>
    private const int LongestRest = 160;

    /// <summary>Formats the record of a lease.</summary>
    public static RedisValue Of(in StoreEffect effect)
    {
        Span<byte> text = stackalloc byte[LongestRest + (3 * HolderName.MaxLength)];
        Invariant.Require(Utf8.TryWrite(
            text,
            CultureInfo.InvariantCulture,
            $"{effect.LastToken.Value}|{effect.Token.Value}|{effect.Lease.ToBits():N}|"
            + $"{effect.Request.Value:N}{(effect.IsReentered ? $"{Reentered}" : "")}|"
            + $"{(effect.ReentrancyScope.IsNone ? "" : effect.ReentrancyScope.Reveal())}|{effect.Holder}",
            out var length));
        return text[..length].ToArray();
    }

    /// <summary>Reads the highest token from a record. It is none if LockActors did not write the text.</summary>
    public static FencingToken TokenOf(string text)
    {
        var end = text.IndexOf('|', StringComparison.Ordinal);
        return long.TryParse(
            end < 0 ? text : text[..end], NumberStyles.None, CultureInfo.InvariantCulture, out var token)
            && token <= FencingToken.Highest
            ? new FencingToken(token)
            : default;
    }

    /// <summary>Reads the first token of the lease in a record.</summary>
    public static FencingToken FirstTokenOf(string text) =>
        TokenOf(text[(text.IndexOf('|', StringComparison.Ordinal) + 1)..]);

    /// <summary>Whether a record describes a lease, which shows that its master has had that lease.</summary>
    public static bool IsFullRecord(string text) => text.AsSpan().Count('|') >= PartsWithoutScope - 1;

    /// <summary>Whether a record is only a number, as after a revoke.</summary>
    public static bool IsBareCounter(string text) => !text.Contains('|', StringComparison.Ordinal);

    /// <summary>Whether a record describes the value of a lock, under its current id or an earlier one.</summary>
    public static bool Describes(string text, string held) => IsFullRecord(text) && LeaseId.TryParse(held, out _)
        && text.Split('|', 3)[2].StartsWith(held[..IdentityDigits], StringComparison.Ordinal);

    /// <summary>Cuts a record to <c>LAST|FIRST|</c>, for a master that has never had its lease.</summary>
    public static string TokensOf(string text) =>
        text.Split('|', 3) is [var last, var first, _] ? $"{last}|{first}|" : text;

    /// <summary>Parses the unexpired leases from the value of a shared lock. The result is empty for any other
    /// value.</summary>
    /// <param name="held">The value of the lock's key.</param>
    /// <param name="left">The key's remaining time, which is that of its longest lease.</param>
    public static (LeaseId Lease, TimeSpan Left, int Permits)[] SharesIn(string held, TimeSpan left)
    {
        var entries = held[(held.IndexOf(':', StringComparison.Ordinal) + 1)..].Split(';')
            .Select(static entry => entry.Split(' '))
            .Select(static words => (
                Lease: LeaseId.TryParse(words[0], out var lease) ? lease : default,
                Until: NumberAt(words, 1),
                Permits: (int)NumberAt(words, 2)))
            .Where(static entry => entry.Lease.IsOfGroup).ToArray();
        var last = entries.Length == 0 ? 0 : entries.Max(static entry => entry.Until);
        return
        [
            .. entries.Where(entry => last - entry.Until < left.TotalMilliseconds)
                .Select(entry => (entry.Lease, left - TimeSpan.FromMilliseconds(last - entry.Until), entry.Permits)),
        ];
    }

    /// <summary>Parses the lease from a record, if that lease holds the lock. For a shared lock the record describes
    /// the first lease.</summary>
    public static RestoredLease? LeaseOf(string text, string held, TimeSpan left)
    {
        var parts = text.Split('|', Parts);
        var readers = SharesIn(held, left);
        if (parts.Length < PartsWithoutScope || (parts[2] != held && readers.Length == 0)
            || !LeaseId.TryParse(readers.Length > 0 ? parts[2] : held, out var lease)
            || !RequestId.TryParse(parts[3].TrimEnd(Reentered), out var request)
            || !long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var last)
            || !long.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var first)
            || last < first || first < 1 || last > FencingToken.Highest)
        {
            return null;
        }

        ReentrancyScope scope = default;
        var hasScope = parts.Length == Parts
            && (parts[4].Length == 0 || ReentrancyScope.TryParse(parts[4], out scope));
        var name = hasScope ? parts[5] : string.Join('|', parts[4..]);
        return new RestoredLease
        {
            Lease = lease,
            Token = new FencingToken(first),
            TokenBlock = (int)Math.Min(last - first + 1, int.MaxValue),
            Holder = HolderName.TryParse(name, out var holder, out _) ? holder : default,
            ReentrancyScope = scope,
            Request = request,
            IsReentered = parts[3].EndsWith(Reentered),
            Left = left,
        };
    }

    private static long NumberAt(string[] words, int at) => long.TryParse(
        words.ElementAtOrDefault(at), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
