using System.Text.RegularExpressions;
using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A decision table of docs/internals/STANDBYS.md. Its first column names the inputs of a row, its second one
/// the condition, and its third one the result.</summary>
internal sealed partial class ManualTable
{
    private readonly List<string[]> _rows;
    private readonly HashSet<string[]> _used = [];

    /// <param name="input">The heading of the first column.</param>
    public ManualTable(string input) => _rows =
    [
        .. File.ReadLines(Path.Combine(Folders.Checkout, "docs", "internals", "STANDBYS.md"))
            .SkipWhile(line => !line.StartsWith($"| {input} | when |", StringComparison.Ordinal)).Skip(2)
            .TakeWhile(static line => line is ['|', ..])
            .Select(static line => line.Split('|', StringSplitOptions.TrimEntries)[1..]),
    ];

    /// <summary>The rows that no call of <see cref="Find"/> has returned.</summary>
    public IEnumerable<string> UnusedRows => _rows.Except(_used).Select(static row => string.Join(" | ", row));

    /// <summary>Every name that a condition uses.</summary>
    public IEnumerable<string> ConditionNames => _rows.SelectMany(static row => NamesIn(row[1]));

    [GeneratedRegex(@"(?<=`)\w+(?=`)")]
    private static partial Regex Name { get; }

    /// <summary>Finds the first row that applies.</summary>
    /// <param name="facts">The names that are true.</param>
    /// <returns>Its third column without the quotes of a name, or null if no row applies.</returns>
    public string? Find(Enum input, params string[] facts)
    {
        var found = _rows.Find(row => NamesIn(row[0]).Contains($"{input}") && Holds(row[1], facts));
        _used.UnionWith(found is null ? [] : [found]);
        return found?[2].Trim('`');
    }

    private static IEnumerable<string> NamesIn(string text) => Name.Matches(text).Select(static name => name.Value);

    private static bool Holds(string condition, string[] facts) => condition == "always" || Array.TrueForAll(
        condition.Split("; "),
        part => NamesIn(part).Any(facts.Contains) != part.StartsWith("not ", StringComparison.Ordinal));
}
