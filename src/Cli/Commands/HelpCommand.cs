using System.CommandLine;

namespace LockActors.Cli.Commands;

/// <summary>lockctl help: the help of lockctl, or of a command.</summary>
internal static class HelpCommand
{
    public static Command Create(RootCommand root, Session session)
    {
        var words = new Argument<string[]>("COMMAND")
        {
            Description = "The command (default: lockctl itself).",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var command = new Command("help", "Shows this help, or a command's help.") { words };
        command.SetAction(parsed => Show(session, root, parsed, parsed.GetValue(words) ?? []));
        return command;
    }

    private static int Show(Session session, Command root, ParseResult parsed, string[] words)
    {
        var command = root;
        foreach (var word in words)
        {
            var names = command.Subcommands.Select(static child => child.Name);
            if (command.Subcommands.FirstOrDefault(child => child.Name == word) is not { } found)
            {
                var meant = UsageHints.Nearest(word, names) is { } name ? $"; did you mean '{name}'?" : "";
                session.Say($"'{word}' is not a command of {(command == root ? "lockctl" : command.Name)}{meant}");
                return ExitCodes.Usage;
            }

            command = found;
        }

        return HelpPrinter.Show(command, parsed);
    }
}
