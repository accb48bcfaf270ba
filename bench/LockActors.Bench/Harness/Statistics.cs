namespace LockActors.Bench.Harness;

/// <summary>Summarizes the figures of several rounds.</summary>
internal static class Statistics
{
    public static double Median<T>(this IEnumerable<T> rounds, Func<T, double> figure)
    {
        var sorted = rounds.Select(figure).Order().ToArray();
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    /// <summary>The median of a total divided by the pairs of its round.</summary>
    public static double PerPair(this IEnumerable<Round> rounds, Func<Round, double> total) =>
        rounds.Median(round => total(round) / round.Client.Pairs);

    /// <summary>The median of the pairs a second.</summary>
    public static double Rate(this IEnumerable<Round> rounds) => rounds.Median(static round => round.PairsPerSecond);
}
