namespace LockActors.Bench.Harness;

/// <summary>Draws from 100,000 keys, of which the n-th is wanted 1/n as often as the first. The first gets 8% of all
/// requests.</summary>
internal static class ZipfKeys
{
    public const int Count = 100_000;

    private static readonly double[] CumulativeWeights = Accumulate();

    public static LockKey Next(Random random)
    {
        var found = Array.BinarySearch(CumulativeWeights, random.NextDouble() * CumulativeWeights[^1]);
        return $"bench/orders/{(found < 0 ? ~found : found)}";
    }

    private static double[] Accumulate()
    {
        var weights = new double[Count];
        var sum = 0.0;
        for (var rank = 1; rank <= Count; rank++)
        {
            sum += 1.0 / rank;
            weights[rank - 1] = sum;
        }

        return weights;
    }
}
