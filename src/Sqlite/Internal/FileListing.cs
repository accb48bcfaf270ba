using System.Text.Json;
using LockActors.Actors;

namespace LockActors.Sqlite;

/// <summary>Enumerates the locks in a lease file, in short transactions, so that other processes can write between
/// them.</summary>
internal sealed class FileListing(IFileWriter writer) : IStoreListing
{
    private const int RowsAtOnce = 2048;

    /// <summary>A scan is costly if it needs more transactions than this, so beyond about 100,000 rows.</summary>
    private const int CheapTransactions = 50;

    public async Task<KeyScan> ScanAsync(string prefix)
    {
        var scan = new KeyScan();
        var after = "";
        for (var transactions = 1; !scan.IsFull; transactions++)
        {
            List<(string Key, bool IsInUse)> rows = [];
            var failure = await writer.ReadAsync((file, _) => rows = file.ReadKeys(after, RowsAtOnce))
                .ConfigureAwait(false);
            if (failure is not null)
            {
                scan.Problem = failure;
                break;
            }

            rows.FindAll(row => row.IsInUse && row.Key.StartsWith(prefix, StringComparison.Ordinal))
                .ForEach(row => scan.Add(row.Key));
            scan.IsCostly = transactions > CheapTransactions;
            if (rows.Count < RowsAtOnce)
            {
                break;
            }

            after = rows[^1].Key;
        }

        return scan;
    }

    public async Task<StoredLocks> ReadAsync(IReadOnlyList<LockKey> keys)
    {
        var read = new StoredLocks([], Problem: null);
        var failure = await writer.ReadAsync((file, now) => read = Read(file, keys, now)).ConfigureAwait(false);
        return failure is null ? read : new StoredLocks([], failure);
    }

    private static StoredLocks Read(LeaseFile file, IReadOnlyList<LockKey> keys, TimeSpan now)
    {
        var locks = new List<StoredLock>();
        string? problem = null;
        foreach (var key in keys)
        {
            try
            {
                var row = file.Read(key.Value, now);
                locks.Add(new StoredLock(key, row.Describe(now))
                {
                    Waits = [.. row.Line.Select(waiting => now - waiting.Since)],
                });
            }
            catch (JsonException error)
            {
                // A damaged row must not fail the changes that share this transaction.
                problem = file.Explain(error);
            }
        }

        return new StoredLocks(locks, problem);
    }
}
