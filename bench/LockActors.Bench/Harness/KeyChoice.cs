namespace LockActors.Bench.Harness;

/// <summary>Which key a worker wants next.</summary>
internal enum KeyChoice
{
    /// <summary>Always its own.</summary>
    Own = 0,

    /// <summary>One that was never used before, as with one lock for each order.</summary>
    Fresh,

    /// <summary>The one that every worker wants.</summary>
    Hot,

    /// <summary>A fresh one nine times, then the hot one.</summary>
    Mixed,

    /// <summary>One of <see cref="ZipfKeys"/>: a few are wanted often, and most of them rarely.</summary>
    Zipf,
}
