using LockActors.Bench.Harness;
using LockActors.Bench.Report;
using LockActors.Bench.Systems;
using static LockActors.Bench.Sections.Workloads;

namespace LockActors.Bench.Sections;

/// <summary>Callers of lock grains, beside the same callers with DistributedLock.Redis or a minimal lock grain.
/// </summary>
internal sealed class GrainWork(RunOptions options, CancellationToken cancellationToken)
{
    private static readonly Contender[] Two = [Contender.GrainsWithDistributedLock, Contender.Grains];
    private static readonly Contender[] Three = [Contender.MinimalGrain, .. Two];

    private static readonly Scenario AtRandom = new("10,000 keys at random", KeyChoice.RecurringAtRandom, 64, 1);

    private static readonly TimeSpan NetworkDelay = TimeSpan.FromMilliseconds(2);

    public Task<Section> DistantRedisAsync() => MeasureAsync(
        "Redis across a network",
        "64 grains in one silo hold each lock for 1 ms, with one Redis",
        Two,
        options.Scenarios,
        NetworkDelay,
        withColdStart: true);

    public Task<Section> OrleansClientAsync() => MeasureAsync(
        "From an Orleans client",
        "64 tasks in an Orleans client hold each lock for 1 ms, with one server and one Redis",
        [Contender.DistributedLock, Contender.Orleans with { Name = "LockActors" }],
        options.Scenarios,
        NetworkDelay,
        withColdStart: true);

    public Task<Section> OneSiloAsync() => MeasureAsync(
        "From grains",
        "64 grains in one silo hold each lock for 1 ms, with one Redis",
        Three,
        [Recurring, NewKeys, OneKey],
        withCosts: true);

    public Task<Section> ThreeSilosAsync() => MeasureAsync(
        "Three silos",
        "21 grains in each of three silo processes hold each lock for 1 ms, with one Redis",
        Three,
        [AtRandom with { Workers = 21, Processes = 3 }, NewKeys with { Workers = 21, Processes = 3 }]);

    public Task<Section> RedlockAsync() => MeasureAsync(
        "Redlock",
        "64 grains in one silo hold each lock for 1 ms, with three masters",
        [.. Two.Select(static system => system with { UsesRedlock = true })],
        [Recurring, NewKeys, OneKey]);

    public Task<Section> SharedLocksAsync() => MeasureAsync(
        "Readers and permits",
        "64 grains in one silo hold each lock for 1 ms, with one Redis",
        Two,
        [
            AtRandom with { Name = "read locks on 2,000 keys at random", Mode = LockMode.Shared, KeyCount = 2000 },
            Readers,
            SemaphoreOf(8),
            Readers with { Name = "one key, 95% readers and 5% writers", Writers = 0.05 },
            Readers with { Name = "the same, `BusyWaitSleepTime` 1 to 10 ms", Writers = 0.05, PeerPollsOften = true },
        ]);

    private async Task<Section> MeasureAsync(
        string title,
        string caption,
        Contender[] contenders,
        IReadOnlyList<Scenario> scenarios,
        TimeSpan defaultDelay = default,
        bool withCosts = false,
        bool withColdStart = false)
    {
        var delay = options.RedisDelay ?? defaultDelay;
        var systems = Array.ConvertAll(WithRelease(contenders), system => system with { RedisDelay = delay });
        var table = new RatioTable(systems);
        await using var comparison = new Comparison(options, cancellationToken);
        foreach (var scenario in scenarios)
        {
            var rounds = await comparison.RunAsync(scenario, systems);
            table.Add(scenario, rounds);
            if (withCosts && scenario != OneKey)
            {
                table.AddProcessorTime(rounds);
                table.AddAllocations(rounds);
            }

            if (withCosts && scenario == Recurring)
            {
                var heaps = await Task.WhenAll(systems.Select(comparison.ReadHeapAsync));
                table.AddCost("heap of the silo, MB", "N0", [.. heaps.Select(static bytes => bytes / 1e6)]);
            }
        }

        if (withColdStart && scenarios.Contains(NewKeys))
        {
            var cold = NewKeys with { Name = $"new keys, first {Comparison.ColdTime.TotalSeconds} s of a process" };
            table.Add(cold, await comparison.RunColdAsync(NewKeys, systems));
        }

        var distance = delay > TimeSpan.Zero ? $"{delay.TotalMilliseconds} ms away" : "on loopback";
        return table.ToSection(title, $"{caption} {distance}.");
    }

    /// <summary>Adds the earlier release before the last system, which is the working tree.</summary>
    private Contender[] WithRelease(Contender[] systems) => options.Release is { } release
        ? [.. systems[..^1], systems[^1] with { Name = release.Name, Release = release }, systems[^1]]
        : systems;
}
