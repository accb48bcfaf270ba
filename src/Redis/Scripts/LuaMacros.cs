using System.Text.RegularExpressions;

namespace LockActors.Redis.Scripts;

/// <summary>Replaces the upper-case names in the Lua files with their values. That is done in the text, because each
/// variable or function would cost Redis time in every call.</summary>
/// <remarks>Each of the <see cref="LeaseVerbs"/> has these macros, in which <c>at</c> is the index of its first
/// argument: <c>PLACE.LETTER</c>; <c>PLACE.ARITY</c>, its numbers of keys and arguments; <c>PLACE.ARGUMENTS(at)</c>;
/// and one for each argument, such as <c>PLACE.old_left(at)</c>. The macros that begin with <c>RECORD_</c> are the
/// <see cref="FenceRecordPatterns"/>.</remarks>
internal static partial class LuaMacros
{
    private const int LeaseIdDigits = 32;

    /// <summary>The last digits of the id of every shared lease.</summary>
    private const string SharedSuffix = "000000000000";

    private static readonly Dictionary<string, string> Constants = new(
        FenceRecordPatterns.ByMacro.Select(static each => KeyValuePair.Create(each.Key, Quoted(each.Value))),
        StringComparer.Ordinal)
    {
        ["HELD_BY_OTHER"] = Result(MasterResultCode.HeldByOther),
        ["FENCE_TOO_LOW"] = Result(MasterResultCode.FenceTooLow),
        ["ABSENT"] = Result(MasterResultCode.Absent),
        ["PLACED_AGAIN"] = Result(MasterResultCode.PlacedAgain),
        ["OTHERS_WAIT"] = Result(MasterResultCode.OthersWait),
        ["JOINED"] = Result(MasterResultCode.Joined),
        ["HAS_PERMITS"] = Result(MasterResultCode.HasPermits),
        ["PERMITS_PLACED_AGAIN"] = $"{MasterReply.PermitsPlacedAgain}",
        ["OTHER_LIMIT"] = Result(MasterResultCode.OtherLimit),
        ["MAY_BE_EVICTED"] = Result(MasterResultCode.MayBeEvicted),
        ["JOURNAL_BEHIND"] = Result(MasterResultCode.JournalBehind),
        ["NO_VOTE"] = Result(MasterResultCode.NoVote),
        ["UNCOUNTED"] = Result(MasterResultCode.Uncounted),
        ["MISSING"] = Result(MasterResultCode.Missing),

        // A script receives all its arguments as strings.
        ["REFUSE"] = Quoted((int)MissingLeasePolicy.Refuse),
        ["REPORT"] = Quoted((int)MissingLeasePolicy.Report),
        ["PUT_BACK"] = Quoted((int)MissingLeasePolicy.PutBack),
        ["PUT_BACK_ALONE"] = Quoted((int)MissingLeasePolicy.PutBackAlone),
        ["ANY"] = Quoted(VerbArguments.Any),
        ["ANY_EPOCH"] = Quoted(VerbArguments.AnyEpoch),
        ["NO_WAIT"] = Quoted(VerbArguments.NoWait),
        ["NOT_SHARED"] = Quoted(VerbArguments.NotShared),
        ["ALL_LEASES"] = Quoted(VerbArguments.AllLeases),
        ["PLACEHOLDER"] = Quoted(LeaseScripts.Placeholder),
        ["OUTDATED_CLIENT"] = Quoted(OutdatedClients.Reply),

        // A script compares this with a number that it has parsed.
        ["CHECK_ONLY_TTL"] = $"{VerbArguments.CheckOnlyTtl}",

        // The suffix has no quotes, so that it can be a part of a pattern.
        ["SHARED_SUFFIX"] = SharedSuffix,
        ["SHARED_SUFFIX_AT"] = $"{LeaseIdDigits - SharedSuffix.Length + 1}",

        ["YOUNG_MASTER_LETTER"] = Quoted(LeaseCommand.YoungMasterLetter),
        ["YOUNG_MASTER_ARGUMENTS"] = $"{LeaseCommand.YoungMasterArguments}",
        ["JOURNAL_ARGUMENTS"] = $"{JournalArguments.Count}",
        ["LETTERS_THAT_RUN_WHEN_FULL"] = Quoted(
            string.Concat(LeaseVerbs.All.Where(static verb => verb.RunsWhenFull).Select(static verb => verb.Letter))),
        ["ENDED_LEASE_POSITIONS"] = PositionsOf(static verb => verb.EndedLease),
        ["ENDED_EPOCH_POSITIONS"] = PositionsOf(static verb => verb.EndedEpoch),
    };

    public static string Expand(string code) => Macro().Replace(code, static match => match.Groups["member"].Success
        ? ExpandVerb(match.Groups["name"].Value, match.Groups["member"].Value, match.Groups["at"].Value)
        : Constants.GetValueOrDefault(match.Value, match.Value));

    private static string ExpandVerb(string name, string member, string at)
    {
        var verb = LeaseVerbs.All.Single(verb => verb.LuaName == name);
        return member switch
        {
            "LETTER" => Quoted(verb.Letter),
            "ARITY" => $"{verb.KeyCount}, {verb.Arguments.Length}",
            "ARGUMENTS" => $"unpack(ARGV, {at}, {Offset(at, verb.Arguments.Length - 1)})",
            _ => $"ARGV[{Offset(at, verb.PositionOf(ParseArgument(member)))}]",
        };
    }

    /// <summary>The entries of a table that maps the letters of verbs to the position of an argument.</summary>
    private static string PositionsOf(Func<LeaseVerb, VerbArgument?> argument) => string.Join(
        ", ",
        LeaseVerbs.All.Where(verb => argument(verb) is not null)
            .Select(verb => $"{verb.Letter} = {verb.PositionOf(argument(verb)!.Value)}"));

    private static VerbArgument ParseArgument(string name) =>
        Enum.Parse<VerbArgument>(name.Replace("_", "", StringComparison.Ordinal), ignoreCase: true);

    private static string Offset(string at, int position) => position == 0 ? at : $"{at} + {position}";

    private static string Result(MasterResultCode code) => $"{code:D}";

    private static string Quoted(object value) => FormattableString.Invariant($"'{value}'");

    [GeneratedRegex(@"(?<name>[A-Z][A-Z_]+)(\.(?<member>\w+)(\((?<at>\w+)\))?)?")]
    private static partial Regex Macro();
}
