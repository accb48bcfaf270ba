using LockActors.Simulation.CatchingUp;
using LockActors.Simulation.Restoring;
using LockActors.Simulation.Routing;
using LockActors.Simulation.Sharing;
using LockActors.Simulation.Unrouted;

namespace LockActors.Simulation;

/// <summary>Finds the seeds that no simulation defines, whose findings would say nothing about the product.</summary>
internal static class SeedRanges
{
    private static readonly int[] FirstSeeds =
    [
        SharingSimulation.FirstSeed, CatchUpSimulation.FirstSeed, SimulationRun.WithStandbys,
        UnroutedSettings.FirstSeed, RoutingSimulation.FirstSeed, RestoreSimulation.FirstSeed,
    ];

    /// <summary>Explains why a range cannot run, or returns null if it can.</summary>
    public static string? WhyUndefined(Seeds seeds)
    {
        if (Array.Find(FirstSeeds, first => seeds.First < first && first <= seeds.Last) is > 0 and var next)
        {
            return $"Seeds {next - 1} and {next} belong to different simulations. Run them separately.";
        }

        if (seeds.First == 0)
        {
            return "Seed 0 belongs to no simulation. The first seed is 1.";
        }

        var hasStandbys = seeds.First is >= SimulationRun.WithStandbys and < UnroutedSettings.FirstSeed;
        for (var seed = seeds.First; hasStandbys && seed <= seeds.Last; seed++)
        {
            if (!SimulationRun.ModelsStandbysIn(seed - SimulationRun.WithStandbys))
            {
                return $"Seed {seed} belongs to no simulation. From {SimulationRun.WithStandbys + 1} on, standbys are "
                    + "added only to the seeds that have faults, but no data loss. For standbys with data loss, use "
                    + $"seeds from {UnroutedSettings.FirstSeed} or {RestoreSimulation.FirstSeed} on.";
            }
        }

        return null;
    }
}
