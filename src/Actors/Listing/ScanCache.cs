namespace LockActors.Actors;

/// <summary>Runs the scans of a lease store one at a time, and reuses the costly ones. An open dashboard asks every
/// two seconds, and a Redis with millions of keys would never stop scanning.</summary>
internal sealed class ScanCache(IStoreListing store, TimeProvider time)
{
    /// <summary>A costly scan is reused for this many times its duration.</summary>
    private const int ReuseFactor = 10;

    /// <summary>Tenants scan different prefixes.</summary>
    private const int MaxReusable = 8;

    private readonly Lock _gate = new();
    private readonly List<Scan> _reusable = [];
    private Task _running = Task.CompletedTask;

    /// <summary>A scan that covers a prefix, and its age if it was made for an earlier caller.</summary>
    /// <param name="cancellationToken">Ends the wait. The scan goes on, and serves the next caller.</param>
    public async Task<(Scan Scan, TimeSpan? Age)> GetAsync(string prefix, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task awaited;
            Task<Scan>? own = null;
            lock (_gate)
            {
                var now = time.Monotonic();
                _reusable.RemoveAll(scan => scan.ReusableUntil <= now);
                if (_reusable.FindLast(scan => scan.Covers(prefix)) is { } earlier)
                {
                    return (earlier, now - earlier.StartedAt);
                }

                if (_running.IsCompleted)
                {
                    own = Task.Run(() => RunAsync(prefix), CancellationToken.None);
                    _running = own;
                }

                awaited = _running;
            }

            await awaited.WaitAsync(cancellationToken).ConfigureAwait(false);
            if (own is not null)
            {
                return (await own.ConfigureAwait(false), null);
            }
        }
    }

    private async Task<Scan> RunAsync(string prefix)
    {
        var start = time.Monotonic();
        var found = await store.ScanAsync(prefix).ConfigureAwait(false);
        var end = time.Monotonic();
        string[] keys = [.. found.Keys.Order(StringComparer.Ordinal)];
        var scan = new Scan(prefix, keys, found.Problem, start, end + ((end - start) * ReuseFactor))
        {
            Unlisted = found.Unlisted,
        };
        if (found.IsCostly)
        {
            lock (_gate)
            {
                _reusable.Add(scan);
                _reusable.RemoveRange(0, Math.Max(0, _reusable.Count - MaxReusable));
            }
        }

        return scan;
    }

    /// <summary>The result of one scan, and how long it may be reused.</summary>
    /// <param name="Prefix">What was scanned for.</param>
    /// <param name="Keys">What was found, in ordinal order.</param>
    /// <param name="Problem">Why keys are missing; null if the scan is complete.</param>
    /// <param name="StartedAt">When it began, on the monotonic clock.</param>
    /// <param name="ReusableUntil">Until when it is reused, if it was costly.</param>
    internal sealed record Scan(
        string Prefix, string[] Keys, string? Problem, TimeSpan StartedAt, TimeSpan ReusableUntil)
    {
        /// <inheritdoc cref="KeyScan.Unlisted"/>
        public IReadOnlyCollection<string> Unlisted { get; init; } = [];

        /// <summary>A scan for a longer prefix may find what an incomplete one has missed.</summary>
        public bool Covers(string prefix) =>
            Problem is null ? prefix.StartsWith(Prefix, StringComparison.Ordinal) : prefix == Prefix;
    }
}
