using LockActors.Bench.Harness;
using LockActors.Bench.Report;
using LockActors.Bench.Systems;

namespace LockActors.Bench.Sections;

/// <summary>What a pair on a new key costs as silos or Redis shards are added.</summary>
internal static class ClusterCapacity
{
    public static async Task<Section> RunAsync(RunOptions options, CancellationToken cancellationToken)
    {
        Contender[] clusters =
        [
            .. options.Silos.Select(static silos => Cluster(silos, shards: 1)),
            .. options.Shards.Where(static shards => shards > 1).Select(static shards => Cluster(silos: 1, shards)),
        ];
        await using var comparison = new Comparison(options, cancellationToken);
        var rounds = await comparison.RunAsync(Scenario.NewKeys, clusters);

        var table = new Table([.. clusters.Select(static cluster => cluster.Name)]);
        Add("pairs/s", "N0", static all => all.Rate());
        Add("**processor time a pair**, µs", "N0", static all => all.PerPair(static round => round.Cpu) * 1e6);
        Add("of the client", "N0", static all => all.PerPair(static round => round.Client.Cpu) * 1e6);
        Add("of the silos", "N0", static all => all.PerPair(static round => round.ServerCpu) * 1e6);
        Add("of Redis", "N0", static all => all.PerPair(static round => round.Redis.Cpu) * 1e6);
        Add("**messages that silos send** for a pair", "0.0", static all => all.PerPair(static one => one.Messages));
        Add("Redis script calls a pair", "0.00", static all => all.PerPair(static round => round.Redis.Scripts));
        Add("JIT compiler at work", "0%", static all => all.Median(static one => one.Compiling / one.Client.Seconds));
        return new Section(
            "Silos and shards",
            "New keys, 64 workers, through an Orleans client. All processes share the same cores, so the table shows "
            + "what a pair costs, not what more machines would serve.",
            table,
            rounds.SelectMany(static all => all).Median(static round => round.Foreign));

        void Add(string name, string format, Func<IEnumerable<Round>, double> figure) =>
            table.Add(name, clusters.Select(cluster => figure(rounds[cluster]).ToString(format, null)));
    }

    private static Contender Cluster(int silos, int shards) => Contender.Orleans with
    {
        Name = (silos == 1 ? "1 silo" : $"{silos} silos") + (shards == 1 ? "" : $", Redis Cluster of {shards}"),
        Silos = silos,
        Shards = shards,
    };
}
