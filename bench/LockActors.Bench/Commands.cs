using System.Diagnostics;
using LockActors.Bench.Micro;
using LockActors.Bench.Overload;
using LockActors.Bench.Report;
using LockActors.Bench.Sections;

namespace LockActors.Bench;

/// <summary>Runs the measurements that the command line names.</summary>
internal static class Commands
{
    private const int ManyKeys = 1_000_000;

    private static readonly OrderedDictionary<string, Func<RunOptions, CancellationToken, Task<Section>>> Headline =
        new()
        {
            ["network"] = static (options, token) => new GrainWork(options, token).DistantRedisAsync(),
            ["clients"] = static (options, token) => new GrainWork(options, token).OrleansClientAsync(),
            ["grains"] = static (options, token) => new GrainWork(options, token).OneSiloAsync(),
            ["silos"] = static (options, token) => new GrainWork(options, token).ThreeSilosAsync(),
            ["redlock"] = static (options, token) => new GrainWork(options, token).RedlockAsync(),
            ["holders"] = static (options, token) => new GrainWork(options, token).SharedLocksAsync(),
            ["work"] = static (options, token) => new ApplicationWork(options, token).RunAsync(),
            ["server"] = ServerBesideEtcd.RunAsync,
            ["start"] = FirstSeconds.RunAsync,
            ["cluster"] = ClusterCapacity.RunAsync,
        };

    private static readonly Dictionary<string, Func<RunOptions, CancellationToken, Task>> ForTheManual = new()
    {
        ["instructions"] = InstructionsBench.RunAsync,
        ["leases"] = LeasesBench.RunAsync,
        ["fences"] = static (options, token) => FencesBench.RunAsync(options.Keys ?? ManyKeys, token),
        ["listing"] = static (options, _) => ListingBench.RunAsync(options.Keys ?? ManyKeys),
        ["hot-key"] = HotKeyBench.RunAsync,
        ["history"] = static (options, _) => HistoryBench.RunAsync(options.Keys ?? ManyKeys),
        ["overload"] = OverloadBench.RunAsync,
        ["gates"] = GatesBench.RunAsync,
        ["bursts"] = BurstsBench.RunAsync,
        ["waiters"] = WaitersBench.RunAsync,
        ["shares"] = SharesBench.RunAsync,
    };

    public static IEnumerable<string> Names => Headline.Keys.Concat(ForTheManual.Keys);

    /// <summary>Prints each table as soon as it is complete, so that a later failure does not lose it.</summary>
    public static async Task RunAsync(RunOptions options, CancellationToken cancellationToken)
    {
        foreach (var name in options.Names.Count > 0 ? options.Names : [.. Headline.Keys])
        {
            var begun = Stopwatch.GetTimestamp();
            if (Headline.TryGetValue(name, out var measureAsync))
            {
                var section = await measureAsync(options, cancellationToken);
                Console.WriteLine(section);
                Console.Error.WriteLine($"Other programs took {section.Foreign:0%} of the machine.");
                if (options.Writes)
                {
                    Document.Write(section, options);
                }
            }
            else
            {
                await ForTheManual[name](options, cancellationToken);
            }

            Console.Error.WriteLine($"{name} took {Stopwatch.GetElapsedTime(begun).TotalSeconds:0} s.");
        }
    }
}
