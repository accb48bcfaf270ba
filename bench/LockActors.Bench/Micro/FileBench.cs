using LockActors.Bench.Harness;
using LockActors.Bench.Processes;
using LockActors.Bench.Systems;
using LockActors.TestKit;

namespace LockActors.Bench.Micro;

/// <summary>Leases in a file beside those in Redis and in memory, and beside the locks of the file system.</summary>
internal static class FileBench
{
    private const int Rounds = 3;
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(0.4);

    public static async Task RunAsync()
    {
        await using var folder = new TempFolder();
        await using var redis = await RedisServer.StartAsync();
        (string Name, Kind Kind, string[] Place)[] systems =
        [
            ("file", Kind.File, [folder.PathOf("locks.db")]),
            ("Redis", Kind.InProcess, [redis.EndPoint]),
            ("memory", Kind.InProcess, []),
            ("DistributedLock.FileSystem", Kind.FileSystem, [folder.PathOf("files")]),
        ];
        var takers = await Task.WhenAll(systems.Select(static one => ClientRole.OpenAsync(one.Kind, 0, one.Place)));
        var rounds = new List<(Scenario Scenario, ILockTaker Taker, Measured Measured)>();
        for (var round = 0; round <= Rounds; round++)
        {
            foreach (var scenario in Scenario.All.Where(static one => one.IsAim && one.Keys != KeyChoice.Hot))
            {
                foreach (var taker in takers)
                {
                    rounds.Add((scenario, taker, await Workers.RunAsync(scenario, taker, Round)));
                }
            }
        }

        Console.WriteLine($"Pairs a second, and processor time a pair: medians of {Rounds} rounds after a warm-up.");
        Console.WriteLine($"| | {string.Join(" | ", systems.Select(static one => one.Name))} |\n|---|---|---|---|---|");
        foreach (var row in rounds.GroupBy(static one => one.Scenario.Name))
        {
            var cells = row.GroupBy(static one => one.Taker, static one => one.Measured).Select(static all =>
                $"{Median(all, one => one.Pairs / one.Seconds):N0} "
                + $"({Median(all, one => 1e6 * one.Cpu / one.Pairs):0.0} µs)");
            Console.WriteLine($"| {row.Key} | {string.Join(" | ", cells)} |");
        }

        Console.WriteLine("\nFour processes on one lock for 3 s, each hold 20 ms:");
        foreach (var (name, kind, place) in systems.Where(static one => one.Place.Length > 0))
        {
            Console.WriteLine($"{name}: {await SharesBench.ShareAsync(4, kind, "0", place[0], 3)}");
        }
    }

    private static double Median(IEnumerable<Measured> rounds, Func<Measured, double> figure) =>
        rounds.Skip(1).Select(figure).Order().ElementAt(Rounds / 2);
}
