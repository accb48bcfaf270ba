using System.CommandLine;

namespace LockActors.Cli.Tests;

/// <summary>Each command with each flag that it takes. tests/Architecture.Tests compares the list with those of the
/// releases.</summary>
public sealed class CommandListTests
{
    [Fact]
    public void Commands_AreWhatWasApproved()
    {
        var path = Path.Combine(AppContext.BaseDirectory, "../../../../tests/Cli.Tests/Approved/commands.txt");
        var lines = LinesOf(LockCtl.CreateRoot(new Session()), "lockctl", []).Order(StringComparer.Ordinal).ToArray();
        if (Environment.GetEnvironmentVariable("LOCKACTORS_APPROVE") == "1")
        {
            File.WriteAllLines(path, lines);
        }

        // If a change is meant: run with LOCKACTORS_APPROVE=1 and commit the diff.
        Assert.Equal(File.ReadAllLines(path), lines);
    }

    private static IEnumerable<string> LinesOf(Command command, string words, IEnumerable<Option> inherited)
    {
        Option[] options = [.. command.Options, .. inherited];
        return options.SelectMany(static option => option.Aliases.Prepend(option.Name))
            .Where(static flag => flag.StartsWith("--", StringComparison.Ordinal))
            .Select(flag => $"{words} {flag}")
            .Concat(command.Subcommands.SelectMany(
                child => LinesOf(child, $"{words} {child.Name}", options.Where(static option => option.Recursive))));
    }
}
