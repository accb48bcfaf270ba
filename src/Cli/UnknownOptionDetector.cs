using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using LockActors.Cli.Processes;

namespace LockActors.Cli;

/// <summary>Finds an unknown option that the parser accepted as KEY or as the name of COMMAND. A key may begin with a
/// dash, so a word in its place is refused only if it is a misspelt option, or an option of <c>flock(1)</c>.</summary>
internal static partial class UnknownOptionDetector
{
    /// <summary>Matches an option of <c>flock</c>. Short options may be joined, and end with one that has a
    /// value.</summary>
    [GeneratedRegex(
        @"^(-[sxeunoF]*([sxeunoFc]|[wE][\d.]*)|--(exclusive|unlock|close|no-fork|verbose|command|conflict-exit-code)"
        + "(=.*)?)$")]
    private static partial Regex OptionOfFlock { get; }

    /// <summary>The message for the first unknown option, or null if there is none.</summary>
    public static string? Explain(ParseResult parsed)
    {
        var result = parsed.CommandResult;
        if (parsed.Action is HelpPrinter || result.Command.Arguments is not [Argument<LockKey>, ..])
        {
            return null;
        }

        Token[] arguments =
            [.. result.Command.Arguments.SelectMany(argument => result.GetResult(argument)?.Tokens ?? [])];
        if (arguments is not [var key, .. var command])
        {
            return null;
        }

        var mayBeOption = LooksLikeOption(key.Value) && !FollowsSeparator(parsed, key);
        if (mayBeOption && UsageHints.ForOption(key.Value, parsed) is { } suggestion)
        {
            return ExplainKey(key.Value, result.Command, $"; {suggestion}");
        }

        if (command is [var name, ..] && LooksLikeOption(name.Value) && !IsCommand(name))
        {
            return $"{UsageHints.NameOf(name.Value)} is neither an option of lockctl run nor a command"
                + (UsageHints.ForOption(name.Value, parsed) is { } meant ? $"; {meant}" : "");
        }

        // Without a command, the parser has refused the other word anyway.
        return mayBeOption && (command is [] || OptionOfFlock.IsMatch(key.Value)) && HasAnotherKey(parsed, command)
            ? ExplainKey(key.Value, result.Command, ".")
            : null;
    }

    /// <summary>Whether a word has the form of an option. A dash alone does not.</summary>
    public static bool LooksLikeOption(string word) => word is ['-', _, ..];

    /// <summary>Whether a word after the parsed KEY may be the key that the user meant.</summary>
    private static bool HasAnotherKey(ParseResult parsed, Token[] command)
    {
        if (command is not [var name, .. var rest])
        {
            return parsed.UnmatchedTokens is [var extra, ..] && !LooksLikeOption(extra);
        }

        if (parsed.Tokens.Any(IsSeparator))
        {
            return !FollowsSeparator(parsed, name);
        }

        // Without '--', only the programs that exist tell "-key echo hello" from "-option key ./script".
        return rest is [var next, ..] && (!IsCommand(name) || IsCommand(next));
    }

    private static string ExplainKey(string word, Command command, string ending) =>
        $"{UsageHints.NameOf(word)} is not an option of lockctl {command.Name}{ending} "
        + $"Put a key that begins with a dash after '--': lockctl {command.Name} -- "
        + string.Join(' ', command.Arguments.Select(static argument => argument.Name));

    private static bool FollowsSeparator(ParseResult parsed, Token word) =>
        parsed.Tokens.TakeWhile(token => !ReferenceEquals(token, word)).Any(IsSeparator);

    private static bool IsSeparator(Token token) => token.Type == TokenType.DoubleDash;

    private static bool IsCommand(Token word) => ExecutableFinder.TryFind(word.Value, out _, out _);
}
