using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;

namespace LockActors.Simulation.Swarm;

/// <summary>All that determines a run.</summary>
internal sealed record SwarmSettings(int Seed, ImmutableSortedSet<Switch> Switches)
{
    /// <summary>A seed draws one of these as the probability of each fault. Few faults at a time reach states that many
    /// would keep the lock from reaching.</summary>
    private static readonly double[] FaultDensities = [0, 0.1, 0.1, 0.1, 0.2, 0.2, 0.2, 0.2, 0.3, 0.4];

    public static SwarmSettings Of(int seed)
    {
        var random = RandomOf(seed, "switches");
        var faults = random.GetItems(FaultDensities, 1)[0];
        var switches = Enum.GetValues<Switch>().Where(each => random.NextDouble() < ProbabilityOf(each, faults));
        return new(seed, [.. switches]);
    }

    public StoreKind Store => Has(Switch.OwnStore) ? StoreKind.Own
        : Has(Switch.GrainStorage) ? StoreKind.GrainStorage
        : Has(Switch.Redlock) ? StoreKind.Redlock
        : Has(Switch.RealScripts) ? StoreKind.Redis
        : Has(Switch.LeaseFile) ? StoreKind.LeaseFile
        : StoreKind.ModelOfRedis;

    /// <summary>How many writes of the lock a replica or a snapshot lacks.</summary>
    public int ReplicationLag => Has(Switch.LongLags) ? RandomOf("lag").Next(2, 9) : 1;

    public bool Has(Switch part) => Switches.Contains(part);

    public SwarmSettings With(IEnumerable<Switch> parts) => this with { Switches = Switches.Union(parts) };

    public SwarmSettings Without(Switch part) => this with { Switches = Switches.Remove(part) };

    /// <param name="names">The switches to turn on, with commas between them; or "none".</param>
    /// <param name="why">The error, which continues the name of the option.</param>
    public bool TryWithOnly(string names, out SwarmSettings settings, [NotNullWhen(false)] out string? why)
    {
        var known = Enum.GetNames<Switch>();
        var chosen = names == "none" ? [] : names.Split(',');
        why = chosen.Except(known).FirstOrDefault() is { } unknown
            ? $"names '{unknown}', which is no switch. The switches are {string.Join(", ", known)}."
            : null;
        settings = why is null ? this with { Switches = [.. chosen.Select(Enum.Parse<Switch>)] } : this;
        return why is null;
    }

    /// <summary>Creates the random numbers of one part of a run. They stay the same if another part is turned off.
    /// </summary>
    public Random RandomOf(string purpose) => RandomOf(Seed, purpose);

    /// <summary>The arguments with which the program repeats the run.</summary>
    public override string ToString() => $"{Seed} --only {(Switches.IsEmpty ? "none" : string.Join(',', Switches))}";

    private static Random RandomOf(int seed, string purpose) => new((int)StableHash.ComputeHash($"{seed} {purpose}"));

    private static double ProbabilityOf(Switch part, double faults) => part switch
    {
        Switch.SecondSilo or Switch.ThirdSilo or Switch.SingleRedis => 0.7,
        Switch.NoStandbys or Switch.SlowFilter or Switch.OwnStore or Switch.FourthSilo or Switch.Crowds => 0.15,
        Switch.RealScripts or Switch.Redlock or Switch.GrainStorage or Switch.LeaseFile => 0.1,
        Switch.HotReaders => 0.07,
        Switch.MixedLimits or Switch.LongLags => 0.35,
        Switch.SharingServices => 0.7,
        Switch.MasterCuts or Switch.MasterRestarts => 2.4 * faults,
        Switch.CoincidingFaults or Switch.FaultsAfterRecovery => 0.5,
        Switch.SiloPauses => 2.4 * faults,
        Switch.DataLoss or Switch.StoreCuts or Switch.AnyActivation => 1.5 * faults,
        >= Switch.SiloPauses => faults,
        _ => 0.35,
    };
}
