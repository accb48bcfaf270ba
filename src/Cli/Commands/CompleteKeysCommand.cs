using System.CommandLine;
using System.CommandLine.Parsing;
using LockActors.Client.Http;

namespace LockActors.Cli.Commands;

/// <summary>lockctl complete-keys: prints lock keys for shell completion. A user is waiting at the prompt, so it prints
/// nothing if the server is slow, and never scans a lease store.</summary>
internal static class CompleteKeysCommand
{
    public const string Name = "complete-keys";
    private const int Most = 200;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(1);

    public static Command Create(RootCommand root, CommonOptions common)
    {
        var line = new Argument<string>("LINE") { Description = "The command line up to the cursor." };
        var word = new Argument<string?>("WORD")
        {
            Description = "What the shell replaces, which may be the end of the last word (default: the last word).",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command(Name, "Prints the lock keys that complete a command line.")
        {
            line, word,
        };
        command.Hidden = true;
        command.SetAction((parsed, cancelled) => RunAsync(root, common, parsed.GetValue(line)!, parsed.GetValue(word)));
        return command;
    }

    private static async Task<int> RunAsync(RootCommand root, CommonOptions common, string line, string? word)
    {
        // Skip the program name. Shells do not report how they removed quotes, so quoted words are not supported.
        var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1).ToList();
        if (line.EndsWith(' ') || words.Count == 0)
        {
            words.Add("");
        }

        var typed = words[^1];
        var kept = typed.Length - (word ?? typed).Length;
        if (kept < 0 || !typed.EndsWith(word ?? typed, StringComparison.Ordinal) || !typed.All(IsPlain))
        {
            return ExitCodes.Ok;
        }

        var parsed = root.Parse(words, ArgumentParser.Configuration);
        if (!IsKey(parsed.CommandResult, words) || common.Backend.NamesStore(parsed))
        {
            return ExitCodes.Ok;
        }

        var server = parsed.GetResult(common.Backend.Server)?.Tokens is [.., var named] ? named.Value : null;
        foreach (var key in await FindAsync(common.Session, server, typed).ConfigureAwait(false))
        {
            common.Session.Output.WriteLine(key[kept..]);
        }

        return ExitCodes.Ok;
    }

    /// <summary>Whether the last word is in the position of a key.</summary>
    private static bool IsKey(CommandResult found, List<string> words) =>
        found.Command.Arguments.OfType<Argument<LockKey>>().FirstOrDefault() is { } key
        && ((found.GetResult(key) is { Tokens: [var only] } && only.Value == words[^1]) || IsOfOption(found, words))
        && found.Command.Arguments.Skip(1).All(other => found.GetResult(other) is not { Tokens.Count: > 0 });

    private static bool IsOfOption(CommandResult found, List<string> words) =>
        words is [.., var before, _]
        && found.Command.Options.OfType<Option<LockKey[]>>().Any(option => option.Name == before);

    private static async Task<IEnumerable<string>> FindAsync(Session session, string? server, string prefix)
    {
        try
        {
            var options = session.HttpOptions();
            options.Timeout = RequestTimeout;
            using var service = new HttpLockService(new Uri(session.NameOf(server)), options);
            var page = await service.ListAsync(new LockQuery { Prefix = prefix, Limit = Most }).ConfigureAwait(false);
            return page.Locks.Select(static found => found.Key.Value).Where(static key => key.All(IsPlain));
        }
        catch (Exception error) when (error
            is LockException or UsageException or FormatException or ArgumentException)
        {
            return [];
        }
    }

    /// <summary>Whether a character needs no quoting in a shell. Keys with other characters are not offered, because
    /// each shell quotes differently.</summary>
    private static bool IsPlain(char letter) =>
        char.IsAsciiLetterOrDigit(letter) || "/._:@%+=,-".Contains(letter, StringComparison.Ordinal);
}
