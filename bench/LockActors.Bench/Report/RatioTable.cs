using LockActors.Bench.Harness;
using LockActors.Bench.Systems;

namespace LockActors.Bench.Report;

/// <summary>A table that compares LockActors with each of the other systems. A ratio above 1 always means that
/// LockActors is ahead.</summary>
/// <param name="systems">The columns: the other systems, an earlier release if any, then LockActors.</param>
internal sealed class RatioTable(IReadOnlyList<Contender> systems)
{
    private readonly Table _table = new(
    [
        .. systems.Select(static system => system.Name),
        .. RatioColumns(systems).Select(
            column => $"{systems[column.Ours].Release?.Name ?? "ratio"} to {systems[column.Peer].Name}"),
    ]);

    private readonly List<Round> _measured = [];

    /// <summary>Adds the throughput of a scenario, and its waits if its workers contend. For a scenario with a fixed
    /// rate, it adds the latency.</summary>
    /// <param name="rounds">The rounds of each system, in the order of the columns.</param>
    public void Add(Scenario scenario, ILookup<Contender, Round> rounds)
    {
        _measured.AddRange(rounds.SelectMany(static all => all));
        if (scenario.Rate > 0)
        {
            AddCost($"**{scenario.Name}**: p50, ms", "0.00", Medians(static round => round.Client.P50 / 1000));
            return;
        }

        var ratios = RatioColumns(systems)
            .Select(column => Ratios(rounds[systems[column.Peer]], rounds[systems[column.Ours]]));
        var rates = Medians(static round => round.PairsPerSecond);
        AddRow($"**{scenario.Name}**: pairs/s", "N0", rates, ratios);
        if (scenario.Keys == KeyChoice.Hot)
        {
            AddCost("longest wait, ms", "N0", Medians(static round => round.Client.Longest / 1000));
        }
        else if (scenario.Keys == KeyChoice.Zipf)
        {
            AddCost("p99, ms", "N0", Medians(static round => round.Client.P99 / 1000));
        }

        double[] Medians(Func<Round, double> figure) => [.. rounds.Select(all => all.Median(figure))];
    }

    public void AddProcessorTime(ILookup<Contender, Round> rounds) => AddCost(
        "µs of processor time for a pair, with Redis",
        "0",
        [.. rounds.Select(static all => all.PerPair(static round => round.Cpu) * 1e6)]);

    public void AddAllocations(ILookup<Contender, Round> rounds) => AddCost(
        "KB allocated for a pair",
        "0.0",
        [.. rounds.Select(static all => all.PerPair(static round => round.Client.Allocated) / 1000)]);

    /// <summary>Adds a figure of which less is better.</summary>
    public void AddCost(string name, string format, double[] costs) => AddRow(
        name, format, costs, RatioColumns(systems).Select(column => $"{costs[column.Peer] / costs[column.Ours]:0.00}"));

    public Section ToSection(string title, string caption) =>
        new(title, caption, _table, _measured.Median(static round => round.Foreign));

    /// <summary>The indexes of the systems in each ratio: each build of LockActors to every system before it.</summary>
    private static IEnumerable<(int Ours, int Peer)> RatioColumns(IReadOnlyList<Contender> systems) =>
        from ours in Enumerable.Range(0, systems.Count)
        where ours == systems.Count - 1 || systems[ours].Release is not null
        from peer in Enumerable.Range(0, ours)
        select (ours, peer);

    /// <summary>The median and the range of the ratios within each round.</summary>
    private static string Ratios(IEnumerable<Round> peer, IEnumerable<Round> ours)
    {
        var ratios = ours.Zip(peer, static (our, their) => our.PairsPerSecond / their.PairsPerSecond).ToList();
        return $"{ratios.Median(static ratio => ratio):0.00} ({ratios.Min():0.00} to {ratios.Max():0.00})";
    }

    private void AddRow(string name, string format, double[] figures, IEnumerable<string> ratios) =>
        _table.Add(name, [.. figures.Select(figure => figure.ToString(format, null)), .. ratios]);
}
