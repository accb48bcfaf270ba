using System.Globalization;
using System.Text.RegularExpressions;

namespace LockActors.Simulation.Swarm;

/// <summary>A finding as the program prints it, and as a sweep or a test reads it back.</summary>
/// <param name="Text">It begins with the rule.</param>
internal sealed partial record FindingLine(int Seed, Rule Rule, string Text)
{
    [GeneratedRegex(@"^reproduce with seed=(\d+) \S+: promise \d+, ((\w+), at [^\r\n]*)", RegexOptions.Multiline)]
    private static partial Regex Pattern { get; }

    public static List<FindingLine> In(string printed) =>
    [
        .. Pattern.Matches(printed).Select(static line => new FindingLine(
            int.Parse(line.Groups[1].Value, CultureInfo.InvariantCulture),
            Enum.Parse<Rule>(line.Groups[3].Value),
            line.Groups[2].Value)),
    ];

    public override string ToString() => $"{Seeds.Repeat(Seed)}: promise {Rule.Promise}, {Text}";
}
