namespace LockActors.Bench.Harness;

/// <summary>Workers that take and release locks, as fast as they can or at a fixed rate.</summary>
/// <param name="Name">How the tables name it.</param>
/// <param name="Keys">Which keys they want.</param>
/// <param name="Workers">How many workers run at once in each process.</param>
/// <param name="HoldMs">How long each keeps its lock, in milliseconds.</param>
internal sealed record Scenario(string Name, KeyChoice Keys, int Workers, int HoldMs = 0)
{
    public static readonly Scenario[] All =
    [
        new("own 1", KeyChoice.Own, 1),
        new("own 64", KeyChoice.Own, 64),
        new("own 512", KeyChoice.Own, 512),
        new("fresh 1", KeyChoice.Fresh, 1),
        new("fresh 64", KeyChoice.Fresh, 64),
        new("fresh 512", KeyChoice.Fresh, 512),
        new("hot 32", KeyChoice.Hot, 32),
        new("hot 32 held 5 ms", KeyChoice.Hot, 32, HoldMs: 5),
        new("mixed 64", KeyChoice.Mixed, 64),
    ];

    /// <summary>How many client processes run it together.</summary>
    public int Processes { get; init; } = 1;

    /// <summary>How many requests arrive in a second, whether or not earlier ones are done (an open loop); 0 if each
    /// worker begins its next request when it has finished one.</summary>
    public int Rate { get; init; }

    /// <summary>Whether the table of aims has it.</summary>
    public bool IsAim => HoldMs == 0 && Workers is 1 or 32 or 64 && Keys != KeyChoice.Mixed;

    /// <summary>Whether clusters run it too.</summary>
    public bool IsForClusters => IsAim && Keys != KeyChoice.Fresh;

    /// <summary>What happens in it, in a sentence.</summary>
    public string Describe()
    {
        var workers = Workers == 1 ? "One worker takes and releases" : $"{Workers} workers take and release";
        return workers + Keys switch
        {
            KeyChoice.Own when Workers == 1 => " the same key.",
            KeyChoice.Own => " a key each, always the same.",
            KeyChoice.Fresh => " keys that were never used before.",
            KeyChoice.Hot when HoldMs > 0 => $" one key, and hold it for {HoldMs} ms.",
            KeyChoice.Hot => " one key.",
            _ => " new keys, and one time in ten a key that all of them want.",
        };
    }
}
