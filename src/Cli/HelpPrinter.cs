using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace LockActors.Cli;

/// <summary>Prints System.CommandLine's help for a copy of the commands without default values. The library would print
/// the defaults, and those of <c>--scope</c> and <c>--lease</c> are secrets. The descriptions state the defaults
/// instead.</summary>
internal sealed class HelpPrinter : SynchronousCommandLineAction
{
    /// <summary>Help must work without the command's required arguments.</summary>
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
