using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace LockActors.Simulation;

/// <summary>Runs seeds of all simulations, in one process for each core. The swarm gets the seeds that were asked for,
/// and each other simulation a hundredth as many from the same place in its own range.</summary>
internal sealed class Sweep(Seeds swarm)
{
    private const int SeedsAtOnce = 100;
    private const int LeastSeeds = 2;

    /// <summary>How many failing seeds of each rule are shrunk. One takes some dozen runs.</summary>
    private const int ShrunkSeeds = 2;

    /// <summary>How long one command may take before it counts as hanging. It usually takes seconds.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(10);

    /// <summary>The commands that run the seeds.</summary>
    public IEnumerable<(string Simulation, string Command)> Commands
    {
        get
        {
            var few = Math.Max(LeastSeeds, swarm.Count / 100);
            foreach (var kind in SimulationKind.All.Except([SimulationKind.Swarm]))
            {
                var first = kind.Seeds.First + ((swarm.First - 1) % (kind.Seeds.Count - few));
                foreach (var seeds in Split(new(first, first + few - 1)))
                {
                    yield return (kind.Name, $"{seeds}");
                }
            }

            foreach (var seeds in Split(new(swarm.First, swarm.First + Math.Max(LeastSeeds, few / 5) - 1)))
            {
                yield return ("jobs", $"jobs {seeds}");
            }

            foreach (var seeds in Split(swarm))
            {
                yield return (SimulationKind.Swarm.Name, $"{seeds}");
            }
        }
    }

    public static bool TryCreate(
        string from, string count, [NotNullWhen(true)] out Sweep? sweep, [NotNullWhen(false)] out string? why)
    {
        var last = SimulationKind.Swarm.Seeds.Last;
        var first = Parse(from);
        var seeds = Parse(count);
        why = first < 1 || first >= last ? $"--from is '{from}'; it must be a seed from 1 to {last - 1}."
            : seeds < LeastSeeds || seeds > last - first + 1
                ? $"--count is '{count}'; from seed {first} on, it must be {LeastSeeds} to {last - first + 1}."
            : null;
        sweep = why is null ? new(new(first, first + seeds - 1)) : null;
        return sweep is not null;

        static int Parse(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 0;
    }

    /// <returns>The exit code: 1 if there is a finding.</returns>
    public int Run() => RunAsync().GetAwaiter().GetResult();

    /// <summary>A single seed would print its events, so the last one joins the range before it.</summary>
    private static IEnumerable<Seeds> Split(Seeds seeds)
    {
        for (var first = seeds.First; first < seeds.Last; first += SeedsAtOnce)
        {
            yield return new(first, first + SeedsAtOnce >= seeds.Last ? seeds.Last : first + SeedsAtOnce - 1);
        }
    }

    private static async Task<(bool HasPassed, string Report)> RunInTimeAsync(SimulationProcess process, string command)
    {
        using var timeLimit = new CancellationTokenSource(TimeLimit, TimeProvider.System);
        return await process.TryRunAsync(command, timeLimit.Token);
    }

    private static Task RunOnAllAsync<T>(
        SimulationProcess[] processes, IEnumerable<T> work, Func<SimulationProcess, T, Task> run)
    {
        var queue = new ConcurrentQueue<T>(work);
        return Task.WhenAll(processes.Select(async process =>
        {
            while (queue.TryDequeue(out var next))
            {
                await run(process, next);
            }
        }));
    }

    private async Task<int> RunAsync()
    {
        var processes = Enumerable.Range(0, Environment.ProcessorCount)
            .Select(static _ => new SimulationProcess()).ToArray();
        var report = new SweepReport(Console.Out);
        var began = TimeProvider.System.GetTimestamp();
        try
        {
            Console.WriteLine($"Running seeds {swarm} of the swarm in {processes.Length} processes.");
            await RunOnAllAsync(processes, Commands, async (process, next) =>
            {
                var (hasPassed, output) = await RunInTimeAsync(process, next.Command);
                report.Add(next.Simulation, next.Command, hasPassed, output);
            });
            var elapsed = TimeProvider.System.GetElapsedTime(began);
            await RunOnAllAsync(processes, report.FirstSeedsOfEachRule(ShrunkSeeds), async (process, seed) =>
                report.AddSmallestRuns(seed, (await RunInTimeAsync(process, $"shrink {seed}")).Report));
            report.Print(elapsed);
            return report.HasFindings ? 1 : 0;
        }
        finally
        {
            Array.ForEach(processes, static process => process.Dispose());
        }
    }
}
