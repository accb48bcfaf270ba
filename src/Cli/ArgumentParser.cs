using System.CommandLine;

namespace LockActors.Cli;

/// <summary>Parses the command line, and works around two behaviours of the parser.</summary>
internal static class ArgumentParser
{
    /// <summary>Hides a word from the parser. No argument of a process can contain it.</summary>
    private const char Mask = '\0';

    /// <summary>Disables response files and bundling, because a key may start with '@' or look like '-abc'.</summary>
    public static ParserConfiguration Configuration =>
        new() { ResponseFileTokenReplacer = null, EnablePosixBundling = false };

    public static ParseResult Parse(RootCommand root, string[] args)
    {
        var words = new List<string>();
        foreach (var word in args.TakeWhile(static word => word != "--"))
        {
            words.AddRange(Correct(root, words, word));
        }

        return root.Parse([.. words, .. args.SkipWhile(static word => word != "--")], Configuration);
    }

    /// <summary>Restores a masked word of the command that <c>run</c> executes.</summary>
    public static string Unmask(string word) => word.TrimStart(Mask);

    private static string[] Correct(RootCommand root, List<string> before, string word)
    {
        var name = word.Split('=', ':')[0];
        var isPassedOn = PassedOnOptions.Contains(name);
        var isEmpty = word.StartsWith("--", StringComparison.Ordinal) && word == $"{name}=";
        if (!isPassedOn && !isEmpty)
        {
            return [word];
        }

        var parsed = root.Parse(before, Configuration).CommandResult;
        var hasCommandBegun = parsed.Command.Arguments is [_, Argument<string[]> command]
            && parsed.GetResult(command) is { Tokens.Count: > 0 };
        if (isPassedOn && hasCommandBegun)
        {
            return [Mask + word];
        }

        // The parser would take the next word as the value of "--key-prefix=".
        var takesValue = parsed.Command.Options.Concat(root.Options)
            .Any(option => option.HelpName is not null && (option.Name == name || option.Aliases.Contains(name)));
        return isEmpty && takesValue ? [name, ""] : [word];
    }
}
