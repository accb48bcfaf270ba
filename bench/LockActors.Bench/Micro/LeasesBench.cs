using LockActors.Bench.Harness;
using LockActors.Bench.Processes;
using LockActors.Bench.Report;
using LockActors.Bench.Systems;

namespace LockActors.Bench.Micro;

/// <summary>What it costs to hold and renew many leases, and what is left of keys that are out of use. The silo runs in
/// the client's process, because its heap must be read after a full collection.</summary>
internal static class LeasesBench
{
    /// <summary>So many keys are locked once for each lock that is held.</summary>
    private const int OncePerHeld = 10;

    /// <summary>Two renewals of each lease.</summary>
    private static readonly TimeSpan Watched = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan Later = TimeSpan.FromMinutes(1);

    /// <summary>RedLock.net blocks a thread for each renewal, so a client with thousands of locks stalls.</summary>
    private static readonly Contender[] Systems = [Contender.DistributedLock, Contender.InProcess, Contender.CoHosted];

    public static async Task RunAsync(RunOptions options, CancellationToken cancellationToken)
    {
        var table = new Table(
            "renewing, of a core: process", "Redis", "lost", "bytes of a held lock: process", "Redis",
            "bytes of a key a minute after its use: process", "Redis");
        foreach (var system in Systems)
        {
            Console.Error.WriteLine(system.Name);
            await using var deployment = await Deployment.StartAsync(system, options.Server, cancellationToken);
            table.Add(system.Name, await MeasureAsync(deployment, options.Keys ?? 100_000, cancellationToken));
        }

        Console.WriteLine(table);
    }

    private static async Task<string[]> MeasureAsync(
        Deployment deployment, int keys, CancellationToken cancellationToken)
    {
        await deployment.AskAsync(Work.Once, keys / OncePerHeld);
        var empty = await ReadAsync(Work.Collect);
        await deployment.AskAsync(Work.Hold, keys);
        var held = await ReadAsync(Work.Collect);
        await Task.Delay(Watched, cancellationToken);
        var renewed = await ReadAsync(Work.Usage);
        var dropped = await ReadAsync(Work.Drop);

        var usedOnce = keys * OncePerHeld;
        await deployment.AskAsync(Work.Once, usedOnce);
        await Task.Delay(Later, cancellationToken);
        var later = await ReadAsync(Work.Collect);
        return
        [
            $"{(renewed.Process.Cpu - held.Process.Cpu) / Watched.TotalSeconds:0.0%}",
            $"{(renewed.Redis.Cpu - held.Redis.Cpu) / Watched.TotalSeconds:0.0%}",
            $"{dropped.Process.Lost}",
            $"{(held.Process.Heap - empty.Process.Heap) / keys:N0}",
            $"{(held.Redis.Memory - empty.Redis.Memory) / keys:N0}",
            $"{(later.Process.Heap - empty.Process.Heap) / usedOnce:N0}",
            $"{Math.Max(0, later.Redis.Memory - dropped.Redis.Memory) / usedOnce:N0}",
        ];

        async Task<(Usage Process, RedisTotals Redis)> ReadAsync(Work work) =>
            (await deployment.AskAsync(work), await deployment.Backend.ReadRedisAsync());
    }
}
