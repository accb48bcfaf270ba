using LockActors.Bench.Harness;
using LockActors.Bench.Systems;

namespace LockActors.Bench.Micro;

/// <summary>Three processes that loop on one lock: each holds it for 20 ms and takes it again at once. How many holds
/// each got, and the longest wait.</summary>
internal static class SharesBench
{
    private static readonly Scenario Shared = new("one shared lock", KeyChoice.Hot, 1, HoldMs: 20) { Processes = 3 };
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(10);

    public static async Task RunAsync(RunOptions options, CancellationToken cancellationToken)
    {
        foreach (var system in (Contender[])[Contender.DistributedLock, Contender.RedLockNet, Contender.InProcess])
        {
            await using var deployment = await Deployment.StartAsync(system, options.Server, cancellationToken);
            await deployment.RunAsync(Shared, TimeSpan.Zero);
            var processes = await deployment.RunAsync(Shared, Duration);
            Console.WriteLine(
                $"{system.Name}: {string.Join(" / ", processes.Select(static process => process.Pairs))} holds, "
                + $"longest wait {Measured.Sum(processes).Longest / 1000:N0} ms");
        }
    }
}
