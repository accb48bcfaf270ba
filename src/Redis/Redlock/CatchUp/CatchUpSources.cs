namespace LockActors.Redis.Redlock;

/// <summary>The masters from which a restarted one catches up. One that fails is left out from then on, as long as a
/// majority of all masters remains.</summary>
/// <param name="voters">Masters that may vote, without the restarted one.</param>
/// <param name="majority">A majority of all masters, including the restarted one.</param>
internal sealed class CatchUpSources(IEnumerable<ICatchUpMaster> voters, int majority)
{
    private readonly List<ICatchUpMaster> _remaining = [.. voters];

    public int Majority => majority;

    /// <summary>Reads all sources at once, each item by item.</summary>
    /// <param name="read">Returns the items of a source.</param>
    /// <param name="use">Processes one item. Its failures are not those of the source.</param>
    public Task ForEachAsync<T>(Func<ICatchUpMaster, IAsyncEnumerable<T>> read, Func<T, Task> use) =>
        Task.WhenAll(_remaining.ToList().Select(async source =>
        {
            var items = read(source).GetAsyncEnumerator();
            await using var disposal = items.ConfigureAwait(false);
            while (await TryAsync(source, items.MoveNextAsync().AsTask()).ConfigureAwait(false))
            {
                await use(items.Current).ConfigureAwait(false);
            }
        }));

    /// <summary>Reads locks on all sources at once.</summary>
    /// <returns>The readings of each source that remains.</returns>
    public async Task<List<LockReading[]>> ReadLocksAsync(IReadOnlyList<string> names)
    {
        var reads = _remaining.ConvertAll(source => (source, Reading: source.ReadLocksAsync(names).Observed()));
        List<LockReading[]> readings = [];
        foreach (var (source, reading) in reads)
        {
            if (await TryAsync(source, reading).ConfigureAwait(false) is { } locks)
            {
                readings.Add(locks);
            }
        }

        return readings;
    }

    /// <returns>The default value if the source has failed.</returns>
    private async Task<T?> TryAsync<T>(ICatchUpMaster source, Task<T> call)
    {
        try
        {
            return await call.ConfigureAwait(false);
        }
        catch (CatchUpException) when (TryLeaveOut(source))
        {
            return default;
        }
    }

    private bool TryLeaveOut(ICatchUpMaster source)
    {
        lock (_remaining)
        {
            return _remaining.Count > majority && _remaining.Remove(source);
        }
    }
}
