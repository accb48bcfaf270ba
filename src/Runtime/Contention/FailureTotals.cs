namespace LockActors.Monitoring;

/// <summary>The running totals of a key family's requests that ended without the lock. Not thread-safe.</summary>
internal sealed class FailureTotals
{
    /// <summary>An upper estimate of the memory of these totals, without the buckets of the histogram.</summary>
    public const int Bytes = 160;

    private readonly long[] _counts = new long[Enum.GetValues<FailureKind>().Length];

    /// <summary>How long the requests waited before they timed out, were cancelled or failed.</summary>
    public DurationHistogram Wait { get; } = new();

    public void Add(FailureKind kind, long count = 1) => _counts[(int)kind] += count;

    public void Add(FailureTotals other)
    {
        Wait.Add(other.Wait);
        for (var kind = 0; kind < _counts.Length; kind++)
        {
            _counts[kind] += other._counts[kind];
        }
    }

    public void Add(RequestFailures other, DurationSummary wait)
    {
        Wait.Add(wait);
        Add(FailureKind.Refused, other.Refused);
        Add(FailureKind.Rejected, other.Rejected);
        Add(FailureKind.StoreUnavailable, other.StoreUnavailable);
        Add(FailureKind.SiloUnavailable, other.SiloUnavailable);
        Add(FailureKind.Overloaded, other.Overloaded);
    }

    public RequestFailures Summarize() => new()
    {
        Refused = _counts[(int)FailureKind.Refused],
        Rejected = _counts[(int)FailureKind.Rejected],
        StoreUnavailable = _counts[(int)FailureKind.StoreUnavailable],
        SiloUnavailable = _counts[(int)FailureKind.SiloUnavailable],
        Overloaded = _counts[(int)FailureKind.Overloaded],
    };
}
