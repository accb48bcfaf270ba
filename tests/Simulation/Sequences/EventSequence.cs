namespace LockActors.Simulation.Sequences;

/// <summary>The lock mode and the events of one seed. 600 consecutive seeds have every ordered pair and triple of
/// events in each mode.</summary>
internal sealed record EventSequence(LockMode Mode, ClusterEvent[] Events)
{
    private static readonly LockMode[] Modes = Enum.GetValues<LockMode>();
    private static readonly ClusterEvent[] Kinds = Enum.GetValues<ClusterEvent>();

    private static readonly ClusterEvent[][] Pairs =
        [.. Kinds.SelectMany(first => Kinds.Select(second => new[] { first, second }))];

    private static readonly ClusterEvent[][] All =
        [.. Pairs, .. Pairs.SelectMany(pair => Kinds.Select(third => (ClusterEvent[])[.. pair, third]))];

    /// <summary>Whether the store loses data after a crash. No lock service then knows the lease, so
    /// only a grace period that lasts until the holder's next renewal keeps a rival out.</summary>
    public bool LosesDataAfterACrash => Events
        .SkipWhile(static each => each != ClusterEvent.Crash)
        .Any(static each => each is ClusterEvent.Restart or ClusterEvent.Failover);

    public static EventSequence Of(int seed) => new(Modes[seed % Modes.Length], All[seed / Modes.Length % All.Length]);

    public override string ToString() => $"{Mode}: {string.Join(", ", Events)}";
}
