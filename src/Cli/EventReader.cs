using System.Net;
using System.Net.Http.Headers;
using System.Net.ServerSentEvents;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using LockActors.Client.Http;
using LockActors.Monitoring;
using LockActors.Wire;

namespace LockActors.Cli;

/// <summary>Reads a server's event stream, and resumes where it left off if the connection breaks. A server without an
/// event stream is polled for its locks every second instead.</summary>
internal sealed class EventReader : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>How long a stream may be silent before it counts as broken. By default a server sends a heartbeat every
    /// 15 s.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(1);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false })
    {
        Timeout = Timeout.InfiniteTimeSpan,
    };

    private readonly Session _session;
    private readonly TimeProvider _time;
    private readonly string _server;
    private readonly string _prefix;
    private readonly LockEventKind[] _kinds;
    private string _last = "";
    private bool _isDown;

    /// <summary>Creates a reader for the events of locks whose keys start with a prefix.</summary>
    /// <param name="server">The server that the command line names, if any.</param>
    /// <param name="kinds">The event kinds to read; empty for all.</param>
    public EventReader(Session session, string? server, string prefix, LockEventKind[] kinds)
    {
        _session = session;
        _time = session.Time;
        _prefix = prefix;
        _kinds = kinds;
        _server = session.NameOf(server).TrimEnd('/');
        if (session.Key is { } key)
        {
            _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", key);
        }
    }

    public async IAsyncEnumerable<string> ReadAsync(
        bool json, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (var isFirst = true; ; isFirst = false)
        {
            using var response = await OpenAsync(isFirst, cancellationToken).ConfigureAwait(false);
            if (response?.StatusCode == HttpStatusCode.NotFound)
            {
                await foreach (var line in PollAsync(json, cancellationToken).ConfigureAwait(false))
                {
                    yield return line;
                }
            }

            if (response is not null)
            {
                await foreach (var line in LinesAsync(response, json, cancellationToken).ConfigureAwait(false))
                {
                    yield return line;
                }
            }

            await Task.Delay(Pause, _time, cancellationToken).ConfigureAwait(false);
        }
    }

    public void Dispose() => _http.Dispose();

    private static string Describe(LockEvent found)
    {
        var time = found switch
        {
            { WaitedFor: { } waited } => $" after waiting {DurationText.Show(waited)}",
            { HeldFor: { } held } => $" after {DurationText.Show(held)}",
            _ => "",
        };
        var mode = found.Mode is null ? "" : $" mode {DisplayText.Line(found.Mode)}";
        var token = found.Token == 0 ? "" : $" token {found.Token}";
        var by = found.By is null ? "" : $" by {DisplayText.Name(found.By)}";
        var reason = found.Reason is null ? "" : $": {DisplayText.Line(found.Reason)}";
        return $"{found.At:HH:mm:ss.fff} {found.Kind.ToString().ToLowerInvariant(),-9} {DisplayText.Name(found.Key)} "
            + $"{DisplayText.Name(found.Holder)}{mode}{token}{time}{by}{reason}";
    }

    /// <summary>Opens the event stream. Returns null if the server is temporarily unreachable.</summary>
    private async Task<HttpResponseMessage?> OpenAsync(bool isFirst, CancellationToken cancellationToken)
    {
        var kinds = string.Join(',', _kinds.Select(LockEventKindConverter.Of));
        using var request = new HttpRequestMessage(
            HttpMethod.Get,
            $"{_server}/v1/events?prefix={Uri.EscapeDataString(_prefix)}{(kinds.Length > 0 ? "&kinds=" + kinds : "")}");
        if (_last.Length > 0)
        {
            request.Headers.TryAddWithoutValidation("Last-Event-ID", _last);
        }

        try
        {
            var response = await _http.SendAsync(
                request, HttpCompletionOption.ResponseHeadersRead, cancellationToken).ConfigureAwait(false);
            if (response.IsSuccessStatusCode || response.StatusCode == HttpStatusCode.NotFound)
            {
                if (_isDown)
                {
                    _isDown = false;
                    _session.Say($"{_server} answers again");
                }

                return response;
            }

            using (response)
            {
                var why = await ExplainAsync(response, cancellationToken).ConfigureAwait(false);
                var status = (int)response.StatusCode;
                if (isFirst || status is not (429 or >= 500))
                {
                    throw Refuse(new HttpFailure(status, why));
                }

                // For example, the server or its proxy is not ready yet after a restart.
                ReportOutageOnce(why);
                return null;
            }
        }
        catch (Exception error) when (error is HttpRequestException or SocketException)
        {
            // HttpClient throws a bare SocketException if a connection is closed as soon as it is made.
            if (isFirst)
            {
                throw Refuse(new HttpFailure(0, HttpFailure.Explain(error)));
            }

            ReportOutageOnce(HttpFailure.Explain(error));
            return null;
        }
    }

    private LockUnavailableException Refuse(HttpFailure failure)
    {
        _session.Note(_server, failure);
        return new LockUnavailableException(default, $"{_server} returned {failure.Reason}");
    }

    /// <summary>Reports an outage once, when it begins.</summary>
    private void ReportOutageOnce(string why)
    {
        if (!_isDown)
        {
            _session.Say($"no events from {_server}: {why}; retrying");
        }

        _isDown = true;
    }

    private static async ValueTask<string> ExplainAsync(
        HttpResponseMessage response, CancellationToken cancellationToken)
    {
        var status = $"HTTP {(int)response.StatusCode}";
        if (response.Content.Headers.ContentType?.MediaType != WireProblem.MediaType)
        {
            return status;
        }

        var body = await response.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
        var problem = JsonSerializer.Deserialize(body, WireJson.Default.WireProblem);
        return problem?.Detail is { } detail ? $"{status} ({detail.TrimEnd('.')})" : status;
    }

    private async IAsyncEnumerable<string> LinesAsync(
        HttpResponseMessage response, bool json, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var stream = await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        var watched = new IdleTimeoutStream(stream, IdleTimeout, _time);
        var parser = SseParser.Create(watched);
        var reader = parser.EnumerateAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
        await using (reader.ConfigureAwait(false))
        {
            while (await NextAsync(reader).ConfigureAwait(false))
            {
                var found = reader.Current;
                _last = found.EventId ?? _last;
                if (found.EventType == "gap")
                {
                    _session.Say($"events were missed: {found.Data}");
                }
                else if (found.Data.StartsWith("{\"kind\"", StringComparison.Ordinal))
                {
                    yield return json
                        ? InOneLine(found.Data)
                        : Describe(JsonSerializer.Deserialize(found.Data, MonitorJson.Default.LockEvent)!);
                }
            }
        }

        // Heartbeats carry a position too, so a stream with rare events resumes where it broke. The position of a
        // partially received event must not count as seen.
        if (watched.IsBetweenEvents && parser.LastEventId.Length > 0)
        {
            _last = parser.LastEventId;
        }
    }

    /// <summary>Returns an event's JSON unchanged, including fields that this release does not know. It is serialized
    /// again only if it contains characters that a terminal would interpret.</summary>
    private static string InOneLine(string json)
    {
        var read = JsonNode.Parse(json)!;
        return DisplayText.Line(json) == json ? json : read.ToJsonString();
    }

    private static async ValueTask<bool> NextAsync(IAsyncEnumerator<SseItem<string>> reader)
    {
        try
        {
            return await reader.MoveNextAsync().ConfigureAwait(false);
        }
        catch (Exception error) when (error is HttpRequestException or IOException)
        {
            return false;
        }
    }

    private async IAsyncEnumerable<string> PollAsync(
        bool json, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var service = _session.Open(_server);
        var before = new Dictionary<LockKey, long>();
        while (true)
        {
            var query = new LockQuery { Prefix = _prefix, Limit = LockQuery.MaxLimit };
            var page = await service.ListAsync(query, cancellationToken).ConfigureAwait(false);
            var now = page.Locks.Where(static found => found.Holder is not null)
                .ToDictionary(static found => found.Key, static found => found.Holder!);
            foreach (var (key, holder) in now.Where(
                found => Shows(LockEventKind.Granted)
                    && before.GetValueOrDefault(found.Key) != found.Value.Token.Value))
            {
                yield return Show(LockEventKind.Granted, key, holder, holder.Token.Value, json);
            }

            foreach (var (key, token) in before.Where(
                found => Shows(LockEventKind.Released) && !now.ContainsKey(found.Key)))
            {
                yield return Show(LockEventKind.Released, key, null, token, json);
            }

            before = now.ToDictionary(static found => found.Key, static found => found.Value.Token.Value);
            await Task.Delay(Pause, _time, cancellationToken).ConfigureAwait(false);
        }
    }

    private bool Shows(LockEventKind kind) => _kinds.Length == 0 || _kinds.Contains(kind);

    private string Show(LockEventKind kind, LockKey key, HolderSnapshot? holder, long token, bool json)
    {
        var found = new LockEvent
        {
            Kind = kind,
            At = _time.GetUtcNow(),
            Key = key.Value,
            Holder = holder?.Name,
            Mode = holder is null ? null : WireEnumNames.UnlessExclusive(holder.Mode),
            Token = token,
        };
        return json ? JsonSerializer.Serialize(found, MonitorJson.Default.LockEvent) : Describe(found);
    }
}
