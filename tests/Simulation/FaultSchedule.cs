namespace LockActors.Simulation;

/// <summary>Which faults a run has, and how many: each seed draws its own mixture.</summary>
internal sealed record FaultSchedule
{
    public double Loss { get; init; }
    public double Duplication { get; init; }
    public double SlowMessages { get; init; }
    public double Partitions { get; init; }
    public bool IsFast { get; init; }
    public double StoreFaults { get; init; }
    public double LateChanges { get; init; }
    public double Crashes { get; init; }
    public double Pauses { get; init; }
    public double Restarts { get; init; }
    public double DataLoss { get; init; }
    public double Outsiders { get; init; }
    public TimeSpan LockDelay { get; init; }
    public bool PlacesUnseen { get; init; }

    public static FaultSchedule Draw(Simulator simulator)
    {
        double Some(double most) => simulator.Chance(0.5) ? simulator.Random.NextDouble() * most : 0;
        var restarts = Some(0.15);

        // The discarded draws keep every seed's mixture stable: some seeds of the tests were chosen for theirs.
        _ = simulator.Random.Next(2, 6);
        var faults = new FaultSchedule
        {
            Restarts = restarts,
            Loss = Some(0.2),
            Duplication = Some(0.2),
            SlowMessages = Some(0.1),
            Partitions = Some(0.1),
            IsFast = simulator.Chance(0.5),
            StoreFaults = Some(0.3),
            LateChanges = Some(0.1),
            Crashes = Some(0.1),
        };
        _ = Some(0.2);
        var pauses = Some(0.1);
        _ = restarts > 0 ? 0 : Some(0.1);
        var outsiders = Some(0.2);
        _ = simulator.Chance(0.3);
        var lockDelay = TimeSpan.FromSeconds(Some(2));
        _ = Some(20);
        return faults with
        {
            Pauses = pauses,
            Outsiders = outsiders,
            LockDelay = lockDelay,
            PlacesUnseen = simulator.Chance(0.7),
        };
    }

    /// <summary>Latency, but no fault, and the default options of a store.</summary>
    public static FaultSchedule DrawHealthy(Simulator simulator) => new()
    {
        IsFast = simulator.Chance(0.3),
        PlacesUnseen = simulator.Chance(0.7),
    };

    public FaultSchedule Heal() => new() { PlacesUnseen = PlacesUnseen };
}
