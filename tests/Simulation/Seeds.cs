using System.Globalization;

namespace LockActors.Simulation;

/// <summary>Which seeds to run.</summary>
/// <param name="First">The first.</param>
/// <param name="Last">The last.</param>
internal readonly record struct Seeds(int First, int Last)
{
    private const string Variable = "LOCKACTORS_SEEDS";

    public int Count => Last - First + 1;

    /// <summary>Whether they are too few to require that their runs have reached every situation.</summary>
    public bool AreFew => Count < 10;

    /// <summary>Whether their runs may miss a situation that only one run in 25 has. The suite's ranges, which begin
    /// near the first seed of a simulation, are known to reach it.</summary>
    public bool MayMissRareCases => Count < 500 && First % 1_000_000 > 1_000;

    /// <summary>The range that the environment asks for, or another one.</summary>
    public static Seeds AskedForOr(string range) => Parse(Environment.GetEnvironmentVariable(Variable) ?? range);

    /// <summary>FROM-TO or one seed.</summary>
    public static Seeds Parse(string range) => TryParse(range) ?? throw new FormatException(WhyMalformed(range));

    /// <summary>FROM-TO or one seed; null for any other text.</summary>
    public static Seeds? TryParse(string range) => range.Split('-') is { Length: <= 2 } ends
        && int.TryParse(ends[0], CultureInfo.InvariantCulture, out var first)
        && int.TryParse(ends[^1], CultureInfo.InvariantCulture, out var last) && first <= last
            ? new Seeds(first, last)
            : null;

    public static string WhyMalformed(string range) => $"'{range}' is neither a seed nor a range FROM-TO.";

    /// <summary>How to run one again.</summary>
    public static string Repeat(int seed) => $"reproduce with seed={seed} ({Variable}={seed})";

    public override string ToString() => $"{First}-{Last}";
}
