namespace LockActors.Simulation.CatchingUp;

/// <summary>How the two clients of one key use it.</summary>
/// <param name="LongestHold">The longest time for which a client holds the lock, in seconds.</param>
/// <param name="LongestPause">The longest pause between its attempts, in seconds.</param>
internal sealed record Workload(string Key, TimeSpan Ttl, double LongestHold, double LongestPause)
{
    /// <summary>The share of holders that are killed in a run with faults. No later renewal or release then repairs a
    /// wrong copy.</summary>
    public double KilledShare { get; private init; } = 0.15;

    public static Workload[] All { get; } =
    [
        new("busy", TimeSpan.FromSeconds(10), LongestHold: 0.1, LongestPause: 0.8),
        new("brief", TimeSpan.FromSeconds(20), LongestHold: 3, LongestPause: 3),
        new("idle", TimeSpan.FromSeconds(3), LongestHold: 1, LongestPause: 25),
        new("often-renewed", TimeSpan.FromSeconds(1.5), LongestHold: 20, LongestPause: 4),
        new("long-held", TimeSpan.FromSeconds(9), LongestHold: 60, LongestPause: 4),
        new("long-ttl", CatchUpSimulation.MaxTtl, LongestHold: 30, LongestPause: 4),
        new("abandoned", TimeSpan.FromSeconds(12), LongestHold: 12, LongestPause: 4) { KilledShare = 1 },
        new("abandoned-long-ttl", TimeSpan.FromSeconds(18), LongestHold: 18, LongestPause: 4) { KilledShare = 1 },
    ];
}
