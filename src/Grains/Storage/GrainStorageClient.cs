using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using LockActors.Actors;
using Microsoft.Extensions.Logging;
using Orleans.Storage;

namespace LockActors.Grains;

/// <summary>Reads and writes lease rows in a grain storage, with a timeout, and remembers the last failure.</summary>
internal sealed class GrainStorageClient(
    IGrainStorage storage,
    string name,
    GrainStorageOptions options,
    TimeProvider time,
    ILogger log,
    Func<bool> hasOneRowSilos)
{
    /// <summary>The state name under which Orleans stores the rows.</summary>
    public const string StateName = "lockactors";

    private const int LongestFailure = 300;

    /// <summary>Keeps grain keys from looking like numbers or GUIDs. Storages normalize those, which would merge two
    /// locks such as <c>2a</c> and <c>2A</c>.</summary>
    private const string KeyPrefix = "lock/";

    private static readonly SearchValues<char> Escaped = SearchValues.Create("%{}");
    private static readonly GrainType RowType = GrainType.Create("lockactors.lease");

    private volatile string? _failure;
    private volatile string? _writeFailure;

    /// <summary>Why the last call failed, or null if it succeeded.</summary>
    public string? Failure => _failure;

    /// <summary>Why the last write failed, or null if it succeeded.</summary>
    public string? WriteFailure => _writeFailure;

    /// <summary>Reads the row of a lock, or returns null if the storage did not answer.</summary>
    /// <remarks>Names can collide in some storages: Azure tables keep <c>orders/42</c> and <c>orders_42</c> in one row.
    /// That row belongs to the lock that wrote it first, and the other lock uses a second row with a different
    /// name.</remarks>
    public async Task<CachedRow?> ReadAsync(LockKey key)
    {
        var first = await ReadAsync(key, isSecondRow: false).ConfigureAwait(false);
        if (first is not { ETag: not null } || first.Row.Key == key.Value)
        {
            return first;
        }

        var second = await ReadAsync(key, isSecondRow: true).ConfigureAwait(false);
        if (second is not { ETag: null })
        {
            return second;
        }

        // A row without an owner, or one that a silo without second rows may use, stays shared by both locks.
        return first.Row.Key is null || hasOneRowSilos()
            ? first
            : second with { Row = new LeaseRow { Fence = first.Row.Fence } };
    }

    private async Task<CachedRow?> ReadAsync(LockKey key, bool isSecondRow)
    {
        var state = new GrainState<LeaseRow>(new LeaseRow());
        try
        {
            await BoundAsync(() => storage.ReadStateAsync(NameOf(key, isSecondRow), IdOf(key), state))
                .ConfigureAwait(false);
            Succeed(isWrite: false);
            var row = state.RecordExists && state.State is { } found ? found : new LeaseRow();
            return new CachedRow(row, state.ETag, time.Monotonic()) { IsSecondRow = isSecondRow };
        }
        catch (Exception error) when (IsOperating(error))
        {
            Fail("read", key, error, isWrite: false);
            return null;
        }
    }

    /// <summary>Writes a row if it still has the version that was seen. A different version is a refusal.</summary>
    public async ValueTask<(StoreOutcome Outcome, CachedRow? Written)> WriteAsync(
        LockKey key, string verb, LeaseRow row, CachedRow seen)
    {
        row.Key = key.Value;
        var name = NameOf(key, seen.IsSecondRow);
        var state = new GrainState<LeaseRow>(row, seen.ETag) { RecordExists = seen.ETag is not null };
        try
        {
            await WriteAsync(name, key, state).ConfigureAwait(false);
            if (seen.ETag is null && !options.InsertsAreExclusive && long.TryParse(state.ETag, out _))
            {
                await WriteAsync(name, key, state).ConfigureAwait(false);
            }

            Succeed(isWrite: true);
            var written = new CachedRow(row, state.ETag, time.Monotonic()) { IsSecondRow = seen.IsSecondRow };
            return (StoreOutcome.Done, written);
        }
        catch (InconsistentStateException)
        {
            Succeed(isWrite: true);
            return (StoreOutcome.Refused, null);
        }
        catch (Exception error) when (IsOperating(error))
        {
            Fail(verb, key, error, isWrite: true);
            return (StoreOutcome.Failed, null);
        }
    }

    private Task WriteAsync(string name, LockKey key, GrainState<LeaseRow> state) =>
        BoundAsync(() => storage.WriteStateAsync(name, IdOf(key), state));

    /// <summary>Applies the call timeout. A call that times out keeps running; a late write then fails on its version,
    /// or the next read finds it.</summary>
    private async Task BoundAsync(Func<Task> call)
    {
        var work = call();
        try
        {
            await work.WaitAsync(options.CallTimeout, time).ConfigureAwait(false);
        }
        catch (TimeoutException) when (!work.IsCompleted)
        {
            BackgroundWork.Watch(work, static _ => { });
            throw new TimeoutException($"no answer in {OptionRanges.Show(options.CallTimeout)}");
        }
    }

    /// <summary>The state name of a row. That of a second row contains a hash of the lock key.</summary>
    private static string NameOf(LockKey key, bool isSecondRow) => isSecondRow
        ? $"{StateName}.{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key.Value)).AsSpan(0, 8))}"
        : StateName;

    /// <summary>The grain id of a lock's row. Braces are escaped, because the ADO.NET storage of Orleans 10.4.2 uses
    /// the grain key as a format string.</summary>
    private static GrainId IdOf(LockKey key)
    {
        var text = key.Value.AsSpan().IndexOfAny(Escaped) < 0
            ? key.Value
            : key.Value.Replace("%", "%25", StringComparison.Ordinal)
                .Replace("{", "%7B", StringComparison.Ordinal)
                .Replace("}", "%7D", StringComparison.Ordinal);
        return GrainId.Create(RowType, KeyPrefix + text);
    }

    private static bool IsOperating(Exception error) =>
        error is not (InvariantViolationException or OutOfMemoryException);

    private void Succeed(bool isWrite)
    {
        if (isWrite)
        {
            _writeFailure = null;
        }

        if (_writeFailure is null && Interlocked.Exchange(ref _failure, null) is not null)
        {
            log.StorageAnswers(name);
        }
    }

    private void Fail(string verb, LockKey key, Exception error, bool isWrite)
    {
        var text = $"{error.GetType().Name}: {error.Message}".Split('\n', 2)[0].TrimEnd().TrimEnd('.');
        text = $"{name}: {(text.Length > LongestFailure ? text[..LongestFailure] : text)}";
        if (isWrite)
        {
            _writeFailure = text;
        }

        if (Interlocked.Exchange(ref _failure, text) is null)
        {
            log.StorageFailed(name, verb, key, text);
        }
    }
}
