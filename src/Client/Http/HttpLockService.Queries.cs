using System.Globalization;
using System.Text.Json.Serialization.Metadata;
using LockActors.Monitoring;
using LockActors.Wire;

namespace LockActors.Client.Http;

public sealed partial class HttpLockService
{
    private const int Ok = 200;

    /// <summary>The server answers after it has scanned its store, which may have millions of keys.</summary>
    private static readonly TimeSpan ScanTimeout = TimeSpan.FromMinutes(2);

    /// <inheritdoc/>
    public async ValueTask<LockSnapshot> GetAsync(LockKey key, CancellationToken cancellationToken = default)
    {
        var item = await GetJsonAsync(
            HttpSender.PathOf(key), WireJson.Default.LockItem, key, cancellationToken).ConfigureAwait(false);
        return item.Key == key.Value
            ? Read(item, static item => item.ToSnapshot(), key)
            : throw new LockUnavailableException(key, LockKeyHeader.Changed(key.Value, item.Key).Message.TrimEnd('.'));
    }

    /// <inheritdoc/>
    public async ValueTask<LockPage> ListAsync(LockQuery query, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        if (query.Check() is { } violation)
        {
            throw new ArgumentException(violation.Message, nameof(query));
        }

        var prefix = Uri.EscapeDataString(query.Prefix);
        var after = Uri.EscapeDataString(query.After);
        var path = string.Create(
            CultureInfo.InvariantCulture,
            $"/v1/locks?limit={query.Limit}&prefix={prefix}&after={after}{FiltersOf(query)}");
        var timeout = query.IncludeStore && _options.Timeout < ScanTimeout ? ScanTimeout : _options.Timeout;
        var page = await GetJsonAsync(path, WireJson.Default.LockItemPage, default, cancellationToken, timeout)
            .ConfigureAwait(false);
        return Read(page, static page => page.ToPage());
    }

    /// <summary>Checks that the lock server is reachable.</summary>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    /// <exception cref="LockUnavailableException">There was no response, or it did not come from a lock server; the
    /// message says which.</exception>
    public async ValueTask PingAsync(CancellationToken cancellationToken = default) =>
        await GetJsonAsync("/health/live", WireJson.Default.HealthAnswer, default, cancellationToken)
            .ConfigureAwait(false);

    async ValueTask<TimeSpan> ILeaseDurabilityInfo.ReadStoreAgeAsync(CancellationToken cancellationToken)
    {
        var answer = await _calls.SendAsync(HttpMethod.Get, "/v1/store-age", null, _options.Timeout, cancellationToken)
            .ConfigureAwait(false);
        return (int)answer.Status switch
        {
            200 => answer.Read(MonitorJson.Default.StoreAgeAnswer)?.StoreAge ?? TimeSpan.Zero,

            // A server may lack the route, and a proxy may not pass it on.
            403 or 404 => TimeSpan.Zero,
            _ => throw new LockUnavailableException(default, $"{_calls.Server} returned {answer.Explain()}"),
        };
    }

    async ValueTask<IReadOnlyList<StoreFinding>?> IHasStoreFindings.ReadFindingsAsync(
        CancellationToken cancellationToken)
    {
        // A server may lack the route.
        var answer = await _calls
            .SendAsync(HttpMethod.Get, "/v1/store-findings", null, _options.Timeout, cancellationToken)
            .ConfigureAwait(false);
        return answer.Status == 200 ? answer.Read(MonitorJson.Default.StoreFindingsAnswer)?.Findings : null;
    }

    private static string FiltersOf(LockQuery query)
    {
        var state = query.State is { } wanted ? $"&state={WireEnumNames.Of(wanted)}" : "";
        var holder = query.Holder.Length > 0 ? $"&holder={Uri.EscapeDataString(query.Holder)}" : "";
        var held = query.HeldLongerThan > TimeSpan.Zero
            ? string.Create(
                CultureInfo.InvariantCulture, $"&heldLongerThanMs={WireDurations.Ceiling(query.HeldLongerThan)}")
            : "";
        var waiter = query.Waiter.Length > 0 ? $"&waiter={Uri.EscapeDataString(query.Waiter)}" : "";
        var count = query.Count ? "&count=true" : "";
        var store = query.IncludeStore ? "&includeStore=true" : "";
        return $"{state}{holder}{waiter}{held}{count}{store}";
    }

    /// <summary>Converts a response, which may have come from any JSON server and so may be invalid.</summary>
    private TResult Read<T, TResult>(T answer, Func<T, TResult> read, LockKey key = default)
    {
        try
        {
            return read(answer);
        }
        catch (Exception error) when (error is ArgumentException or NullReferenceException)
        {
            // The response has invalid names or numbers, or lacks a required value.
            throw new LockUnavailableException(key, $"the answer of {_calls.Server} cannot be read");
        }
    }

    private async ValueTask<T> GetJsonAsync<T>(
        string path, JsonTypeInfo<T> type, LockKey key, CancellationToken cancellationToken, TimeSpan? timeout = null)
        where T : class
    {
        var answer = await _calls.SendAsync(HttpMethod.Get, path, null, timeout ?? _options.Timeout, cancellationToken)
            .ConfigureAwait(false);
        return answer.Status == Ok && answer.Read(type) is { } found
            ? found
            : throw new LockUnavailableException(key, $"{_calls.Server} returned {answer.Explain()}");
    }
}
