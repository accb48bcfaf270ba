using LockActors.Simulation.CatchingUp;
using LockActors.Simulation.Restoring;
using LockActors.Simulation.Routing;
using LockActors.Simulation.Sharing;
using LockActors.Simulation.Swarm;

namespace LockActors.Simulation;

/// <summary>A simulation, or a variant of one, with the seeds that select it.</summary>
internal sealed record SimulationKind(string Name, Seeds Seeds, Func<Seeds, Task<int>> RunAsync)
{
    private const int Million = 1_000_000;

    public static readonly SimulationKind Swarm = new("swarm", new(1, 30 * Million), SwarmRunner.RunAsync);

    public static readonly SimulationKind[] All =
    [
        Swarm,
        Of("sharing", SharingSimulation.FirstSeed, 10 * Million, SharingRunner.RunAsync),
        Of("sharing in bursts", SharingSimulation.FirstSeedWithBursts, 10 * Million, SharingRunner.RunAsync),
        Of("sharing mixed limits", SharingSimulation.FirstSeedWithMixedLimits, 10 * Million, SharingRunner.RunAsync),
        Of("catch-up", CatchUpSimulation.FirstSeed, Million, CatchUpRunner.RunAsync),
        Of("catch-up with faults", CatchUpSimulation.FirstSeedWithFaults, 39 * Million, CatchUpRunner.RunAsync),
        Of("routing", RoutingSimulation.FirstSeed, 100 * Million, RoutingRunner.RunAsync),
        Of("restoring", RestoreSimulation.FirstSeed, Million, RestoreRunner.RunAsync),
        Of("restoring migrations", RestoreSimulation.FirstSeedWithOutdatedMigrations, Million, RestoreRunner.RunAsync),
        Of("restoring readers", RestoreSimulation.FirstSeedWithRivalRestores, Million, RestoreRunner.RunAsync),
        Of("restoring permits", RestoreSimulation.FirstSeedWithScopesAndPermits, Million, RestoreRunner.RunAsync),
    ];

    /// <returns>Null if no simulation has the seed.</returns>
    public static SimulationKind? Find(int seed) =>
        Array.Find(All, kind => kind.Seeds.First <= seed && seed <= kind.Seeds.Last);

    /// <summary>Explains why a range cannot run, or returns null if it can.</summary>
    public static string? WhyUndefined(Seeds seeds) => Find(seeds.First) switch
    {
        null => $"Seed {seeds.First} belongs to no simulation. The ranges are "
            + $"{string.Join(", ", All.Select(static kind => $"{kind.Name} {kind.Seeds}"))}.",
        { Seeds.Last: var last } when seeds.Last > last =>
            $"Seeds {last} and {last + 1} belong to different simulations. Run them separately.",
        _ => null,
    };

    private static SimulationKind Of(string name, int first, int count, Func<Seeds, Task<int>> run) =>
        new(name, new(first, first + count - 1), run);
}
