using LockActors.Bench.Harness;
using LockActors.Bench.Report;
using LockActors.Bench.Systems;

namespace LockActors.Bench.Micro;

/// <summary>Grains that share one read lock or one semaphore, beside the same grains with DistributedLock.Redis.
/// </summary>
internal static class HoldersBench
{
    private static readonly Contender[] Systems = [Contender.GrainsWithDistributedLock, Contender.Grains];

    private static readonly Scenario[] Scenarios =
    [
        new("one read lock", KeyChoice.Hot, 64, HoldMs: 1) { Mode = LockMode.Shared },
        new("one semaphore of 8", KeyChoice.Hot, 64, HoldMs: 1) { Mode = LockMode.Semaphore, Limit = 8 },
    ];

    public static async Task RunAsync(RunOptions options, CancellationToken cancellationToken)
    {
        var table = new RatioTable(Systems);
        await using var comparison = new Comparison(options, cancellationToken);
        foreach (var scenario in Scenarios)
        {
            table.Add(scenario, await comparison.RunAsync(scenario, Systems));
        }

        Console.WriteLine(table.ToSection(
            "Readers and permits", "64 grains in one silo hold the lock for 1 ms, with one Redis."));
    }
}
