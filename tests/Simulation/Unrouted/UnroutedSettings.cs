namespace LockActors.Simulation.Unrouted;

/// <summary>The workload and the faults of one seed.</summary>
internal sealed record UnroutedSettings
{
    /// <summary>From here on anything goes: messages are lost, duplicated and delayed, clocks are wrong, and the store
    /// fails or loses its data. Only safety is checked.</summary>
    public const int FirstSeed = 200_000_001;

    /// <summary>From here on calls are repeated only as a router would repeat them, and all rules are checked.
    /// </summary>
    public const int FirstRouterLikeSeed = 201_000_001;

    /// <summary>From here on the faults are the same, but only the grain serves calls. These seeds show whether a rule
    /// asks for more than a single activation gives.</summary>
    public const int FirstSeedWithoutStandby = 202_000_001;

    public bool IsRouterLike { get; private init; }

    public bool HasStandby { get; private init; }

    public WorkloadKind Workload { get; private init; }

    public TimeSpan Ttl { get; private init; }

    /// <summary>How far the wall clock of a process may be from true time.</summary>
    public TimeSpan ClockError { get; private init; }

    /// <summary>The probability that a call goes to the standby while the grain's silo runs.</summary>
    public double StandbyShare { get; private init; }

    /// <summary>The probability that a message is late. If the run is router-like, only first copies are.</summary>
    public double LateMessages { get; private init; }

    public double MessageLoss { get; private init; }

    /// <summary>The probability of each further copy of a call, whether or not it was answered.</summary>
    public double Duplication { get; private init; }

    public double StoreFaults { get; private init; }

    public double LateWrites { get; private init; }

    public bool LosesData { get; private init; }

    public bool Revokes { get; private init; }

    public bool RecordsHolders { get; private init; } = true;

    public bool PlacesUnseen { get; private init; }

    public static UnroutedSettings Draw(int seed, Simulator simulator)
    {
        double Some(double most) =>
            simulator.Chance(0.5) ? Math.Round(simulator.Random.NextDouble() * most, 2) : 0;

        var routerLike = new UnroutedSettings
        {
            IsRouterLike = true,
            HasStandby = seed < FirstSeedWithoutStandby,
            Workload = (WorkloadKind)(seed % Enum.GetValues<WorkloadKind>().Length),
            Ttl = TimeSpan.FromSeconds(simulator.Chance(0.5) ? 20 : 30),
            ClockError = TimeSpan.FromMilliseconds(25),
            StandbyShare = Some(0.6),
            LateMessages = Some(0.15),
            Revokes = simulator.Chance(0.15),
            PlacesUnseen = simulator.Chance(0.7),
        };
        if (seed >= FirstRouterLikeSeed)
        {
            return routerLike;
        }

        var losesData = simulator.Chance(0.25);
        return routerLike with
        {
            IsRouterLike = false,
            Ttl = TimeSpan.FromSeconds(simulator.Random.Next(3, 31)),
            MessageLoss = Some(0.1),
            Duplication = Some(0.4),
            StoreFaults = Some(0.2),
            RecordsHolders = simulator.Chance(0.75),
            LosesData = losesData,

            // The grace period must outlast both the difference of two clocks and every write that is under way.
            ClockError = TimeSpan.FromSeconds(losesData ? 1 : Some(60)),
            LateWrites = losesData ? 0 : Some(0.1),
        };
    }
}
