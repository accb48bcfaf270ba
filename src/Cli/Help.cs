using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace LockActors.Cli;

/// <summary>The help of System.CommandLine, for a copy of the commands that has no default values: it would print them,
/// and those of <c>--scope</c> and <c>--lease</c> are secrets. Descriptions name the defaults.</summary>
internal sealed class Help : SynchronousCommandLineAction
{
    /// <summary>Help is asked for without the arguments that the command needs.</summary>
    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult) => Show(parseResult.CommandResult.Command, parseResult);

    /// <summary>Writes the help of a command to the output of a command line.</summary>
    public static int Show(Command command, ParseResult parsed)
    {
        var copy = Copy(parsed.RootCommandResult.Command, command).Parse(PathTo(command));
        copy.InvocationConfiguration.Output = parsed.InvocationConfiguration.Output;
        return new HelpAction { MaxWidth = 100 }.Invoke(copy);
    }

    private static string[] PathTo(Command command) =>
        command.Parents.FirstOrDefault() is Command parent ? [.. PathTo(parent), command.Name] : [];

    private static Command Copy(Command command, Command asked)
    {
        var text = command.Description ?? "";
        var copy = new Command(command.Name, command == asked ? text : $"{text.Split(". ")[0].TrimEnd('.')}.");
        foreach (var child in command.Subcommands.Where(child => !child.Hidden || child == asked))
        {
            copy.Add(Copy(child, asked));
        }

        foreach (var one in command.Arguments)
        {
            copy.Add(new Argument<string>(one.Name) { Description = one.Description, Arity = one.Arity });
        }

        foreach (var one in command.Options.Where(static option => !option.Hidden))
        {
            copy.Add(new Option<string>(one.Name, [.. one.Aliases])
            {
                Description = one.Description,
                HelpName = one.HelpName,
                Arity = one.HelpName is null ? ArgumentArity.Zero : one.Arity,
                Required = one.Required,
                Recursive = one.Recursive,
            });
        }

        return copy;
    }
}
