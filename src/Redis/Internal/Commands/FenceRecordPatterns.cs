namespace LockActors.Redis;

/// <summary>The Lua patterns with which all scripts read a <see cref="FenceRecord"/>, by the names of their macros.
/// </summary>
/// <remarks>A whole record is <c>LAST|FIRST|LEASE|REQUEST|SCOPE|HOLDER</c>. A revoke, or a release by another instance,
/// leaves only <c>LAST</c>. A copy for a master that never had the lease is <c>LAST|FIRST|</c>.</remarks>
internal static class FenceRecordPatterns
{
    /// <summary>The fencing counter, which is the last token that was issued.</summary>
    private const string Last = "%d+";

    /// <summary>The first token of the lease.</summary>
    private const string First = "%d+";

    private const string Lease = "%x+";
    private const string Request = "%x+";

    /// <summary>The mark after the request of a lease that has been re-entered.</summary>
    private const string Reentered = "%+";

    private const string ScopeOrNone = "%x*";
    private const string Holder = ".*";

    public static readonly Dictionary<string, string> ByMacro = new(StringComparer.Ordinal)
    {
        ["RECORD_SEPARATOR"] = "|",

        // These extract parts, with string.match.
        ["RECORD_LAST"] = $"^{Last}",
        ["RECORD_FIRST"] = $"^{Last}|({First})",
        ["RECORD_LAST_AND_FIRST"] = $"^({Last})|({First})|",
        ["RECORD_LEASE"] = $"^{Last}|{First}|({Lease})",
        ["RECORD_AFTER_LAST"] = "|.*",
        ["RECORD_GRANT_AND_HOLDER"] = $"^{Last}(|{First}|{Lease}|{Request}|{ScopeOrNone}|)({Holder})",

        // These test the form of a record, with string.find.
        ["RECORD_IS_ONLY_LAST"] = $"^{Last}$",
        ["RECORD_HAS_MORE_THAN_LAST"] = $"^{Last}|",
        ["RECORD_IS_ONLY_TOKENS"] = $"^{Last}|{First}|$",
        ["RECORD_HAS_TOKENS"] = $"^{Last}|{First}|",
        ["RECORD_IS_REENTERED"] = $"^{Last}|{First}|{Lease}|{Request}{Reentered}",
    };
}
