using System.Globalization;
using System.Text.RegularExpressions;
using LockActors.Simulation.Swarm;

namespace LockActors.Simulation;

/// <summary>Sums up what the processes of a <see cref="Sweep"/> have printed. It is thread-safe.</summary>
/// <param name="output">Gets each finding at once, and the totals at the end.</param>
internal sealed partial class SweepReport(TextWriter output)
{
    private const int ListedSeeds = 10;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<Rule, SortedSet<int>> _seedsByRule = [];
    private readonly SortedDictionary<int, string> _smallestRuns = [];
    private readonly Dictionary<string, long> _excuses =
        Excuse.All.ToDictionary(static each => each.Name, static _ => 0L);
    private readonly Dictionary<string, (int Runs, int Failed)> _totals = [];

    public bool HasFindings { get; private set; }

    [GeneratedRegex(@"^excuse (\w+) (\d+)", RegexOptions.Multiline)]
    private static partial Regex ExcuseLine { get; }

    [GeneratedRegex(@"^(\d+) runs, (\d+) failed", RegexOptions.Multiline)]
    private static partial Regex TotalsLine { get; }

    /// <param name="printed">What the command has printed.</param>
    public void Add(string simulation, string command, bool hasPassed, string printed)
    {
        lock (_gate)
        {
            HasFindings |= !hasPassed;
            var findings = FindingLine.In(printed);
            foreach (var finding in findings)
            {
                output.WriteLine(finding);
                _seedsByRule.TryAdd(finding.Rule, []);
                _seedsByRule[finding.Rule].Add(finding.Seed);
            }

            foreach (var excuse in ExcuseLine.Matches(printed).Cast<Match>())
            {
                _excuses[excuse.Groups[1].Value] += NumberOf(excuse, 2);
            }

            var totals = TotalsLine.Match(printed);
            if (totals.Success)
            {
                var (runs, failed) = _totals.GetValueOrDefault(simulation);
                _totals[simulation] = (runs + NumberOf(totals, 1), failed + NumberOf(totals, 2));
            }

            if (!hasPassed && (findings.Count == 0 || !totals.Success))
            {
                // Another simulation has a finding, or the process has crashed.
                output.WriteLine($"{simulation}, {command}:\n{printed.TrimEnd()}");
            }
        }
    }

    public List<int> FirstSeedsOfEachRule(int count) =>
        [.. _seedsByRule.Values.SelectMany(seeds => seeds.Take(count)).Distinct()];

    public void AddSmallestRuns(int seed, string printed)
    {
        lock (_gate)
        {
            _smallestRuns[seed] = printed.TrimEnd();
        }
    }

    public void Print(TimeSpan elapsed)
    {
        output.WriteLine();
        _smallestRuns.Values.ToList().ForEach(output.WriteLine);
        output.WriteLine("\nUses of each excuse:");
        foreach (var (name, uses) in _excuses.OrderByDescending(static each => each.Value))
        {
            output.WriteLine($"  {uses,9} {name}");
        }

        output.WriteLine("\nFailing seeds of the swarm, by promise:");
        foreach (var rules in Enum.GetValues<Rule>().GroupBy(static rule => rule.Promise))
        {
            var broken = rules.Where(_seedsByRule.ContainsKey).ToList();
            var seeds = broken.SelectMany(rule => _seedsByRule[rule]).Distinct().Count();
            output.WriteLine($"  {seeds,9} {(rules.Key == 0 ? "no promise" : $"promise {rules.Key}")}");
            foreach (var rule in broken)
            {
                var examples = string.Join(' ', _seedsByRule[rule].Take(ListedSeeds));
                output.WriteLine($"            {rule}: {_seedsByRule[rule].Count}, such as {examples}");
            }
        }

        output.WriteLine();
        foreach (var (simulation, (runs, failed)) in _totals.OrderBy(static each => each.Key, StringComparer.Ordinal))
        {
            output.WriteLine($"{simulation}: {runs} seeds, {failed} failed");
        }

        var all = _totals.Values.Sum(static each => each.Runs);
        output.WriteLine($"{all} seeds in {elapsed.TotalSeconds:0} s, {all / elapsed.TotalSeconds:0.0} a second");
    }

    private static int NumberOf(Match line, int group) =>
        int.Parse(line.Groups[group].Value, CultureInfo.InvariantCulture);
}
