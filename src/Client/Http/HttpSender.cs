using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using LockActors.Wire;

namespace LockActors.Client.Http;

/// <summary>Reads a response body as it streams in.</summary>
/// <param name="sent">The monotonic time before the request was sent.</param>
internal delegate Task StreamingBodyReader(Stream body, TimeSpan sent, CancellationToken cancellationToken);

/// <summary>Sends single HTTP requests. A transport failure is returned as a response with a reason, not
/// thrown.</summary>
internal sealed class HttpSender : IDisposable
{
    private const int LargestAnswer = 32 * 1024 * 1024;
    private const string Locks = "/v1/locks/";

    private static readonly MediaTypeHeaderValue Json = new("application/json");
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(5);

    // The minimum that SocketsHttpHandler accepts.
    private static readonly TimeSpan ShortestPing = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _time;
    private readonly HttpMessageInvoker _http;
    private readonly HttpVersionPolicy _versionPolicy;
    private readonly AuthenticationHeaderValue? _authorization;
    private readonly CancellationTokenSource _closed = new();

    public HttpSender(Uri server, HttpLockOptions options, TimeProvider time)
    {
        Server = server.AbsoluteUri.TrimEnd('/');
        _time = time;
        HolderNames = new(time);

        // With TLS, the HTTP version is negotiated. Without TLS there is no negotiation, so HTTP/2 must be configured
        // explicitly.
        var mustBe2 = options.AssumeHttp2 && server.Scheme == Uri.UriSchemeHttp;
        var handler = options.CreateHandler is { } create
            ? HandlerChainAdapter.Prepare(create())
            : CreateHandler(options);

        // HttpClient would add a timeout, a token and a copy of the headers to each request; this class already
        // provides them.
        _http = new HttpMessageInvoker(handler);
        _versionPolicy = mustBe2 ? HttpVersionPolicy.RequestVersionExact : HttpVersionPolicy.RequestVersionOrLower;
        _authorization = options.ApiKey is { } key ? new AuthenticationHeaderValue("Bearer", key) : null;
    }

    public string Server { get; }

    /// <summary>The failure of the most recent request; null if it succeeded.</summary>
    public HttpFailure? LastFailure { get; private set; }

    public HolderNameSupport HolderNames { get; }

    /// <summary>Returns the URL path of a lock. The keys <c>.</c> and <c>..</c> are escaped too.</summary>
    public static string PathOf(LockKey key) => Locks + Escape(key);

    /// <summary>Whether a proxy that normalizes paths would change this key.</summary>
    public static bool MayBeChanged(LockKey key) => key.Value.Split('/').Any(static step => step is "" or "." or "..");

    public ValueTask<HttpResult> PostAsync<T>(
        LockKey key, string verb, T body, JsonTypeInfo<T> type, TimeSpan limit, CancellationToken cancellationToken)
    {
        var name = Escape(key);
        return SendAsync(
            HttpMethod.Post, $"{Server}{Locks}{name}/{verb}", name, ContentOf(body, type), limit, cancellationToken);
    }

    public ValueTask<HttpResult> PostAsync<T>(
        string path, T body, JsonTypeInfo<T> type, TimeSpan limit, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, path, ContentOf(body, type), limit, cancellationToken);

    /// <summary>Sends a request and streams its response to a callback. The returned body is then empty.</summary>
    public ValueTask<HttpResult> PostAsync<T>(
        string path, T body, JsonTypeInfo<T> type, TimeSpan limit, StreamingBodyReader read) =>
        SendAsync(
            HttpMethod.Post, Server + path, "", ContentOf(body, type), limit, CancellationToken.None, read);

    /// <summary>Sends a request that no caller has made, and so leaves <see cref="LastFailure"/> as it is.</summary>
    public ValueTask<HttpResult> ReportAsync<T>(LockKey key, string verb, T body, JsonTypeInfo<T> type, TimeSpan limit)
    {
        var name = Escape(key);
        var url = $"{Server}{Locks}{name}/{verb}";
        return SendAsync(
            HttpMethod.Post, url, name, ContentOf(body, type), limit, CancellationToken.None, isNoted: false);
    }

    /// <summary>Sends such a request for several locks, and streams its response to a callback.</summary>
    public ValueTask<HttpResult> ReportAsync<T>(
        string path, T body, JsonTypeInfo<T> type, TimeSpan limit, StreamingBodyReader read) =>
        SendAsync(
            HttpMethod.Post, Server + path, "", ContentOf(body, type), limit, CancellationToken.None, read, false);

    public static HttpContent ContentOf<T>(T body, JsonTypeInfo<T> type)
    {
        var content = new ResendDetectingContent(JsonSerializer.SerializeToUtf8Bytes(body, type));
        content.Headers.ContentType = Json;
        return content;
    }

    public ValueTask<HttpResult> SendAsync(
        HttpMethod method, string path, HttpContent? content, TimeSpan limit, CancellationToken cancellationToken) =>
        SendAsync(method, Server + path, KeyIn(path), content, limit, cancellationToken);

    /// <param name="key">The escaped key in the URL; empty if the URL names no lock.</param>
    /// <param name="read">Streams the body of a successful response. If null, the body is buffered and
    /// returned.</param>
    /// <param name="isNoted">Whether the result updates <see cref="LastFailure"/>.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<HttpResult> SendAsync(
        HttpMethod method,
        string url,
        string key,
        HttpContent? content,
        TimeSpan limit,
        CancellationToken cancellationToken,
        StreamingBodyReader? read = null,
        bool isNoted = true)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ObjectDisposedException.ThrowIf(_closed.IsCancellationRequested, typeof(HttpLockService));

        // Use the URL verbatim: canonicalization would treat '%2E%2E' as the parent directory.
        var target = new Uri(url, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        using var request = new HttpRequestMessage(method, target)
        {
            Content = content,
            Version = HttpVersion.Version20,
            VersionPolicy = _versionPolicy,
        };
        request.Headers.Authorization = _authorization;
        if (key.Length > 0)
        {
            request.Headers.TryAddWithoutValidation(LockKeyHeader.Name, key);
        }

        using var end = new CancellationTokenSource(limit, _time);
        using var givenUp = cancellationToken.UnsafeRegister(Cancel, end);
        using var closed = _closed.Token.UnsafeRegister(Cancel, end);
        var sent = _time.Monotonic();
        try
        {
            using var response = await _http.SendAsync(request, end.Token).ConfigureAwait(false);
            if (read is not null && response.IsSuccessStatusCode)
            {
                using var stream = await response.Content.ReadAsStreamAsync(end.Token).ConfigureAwait(false);
                await read(stream, sent, end.Token).ConfigureAwait(false);
                return new HttpResult(sent, (int)response.StatusCode, []);
            }

            await response.Content.LoadIntoBufferAsync(LargestAnswer, end.Token).ConfigureAwait(false);
            var body = await response.Content.ReadAsByteArrayAsync(end.Token).ConfigureAwait(false);
            var wasResent = content is ResendDetectingContent { WasResent: true };
            var answer = new HttpResult(sent, (int)response.StatusCode, body) { WasResent = wasResent };
            return isNoted ? Note(answer) : answer;
        }
        catch (Exception error) when (
            error is not (InvariantViolationException or OutOfMemoryException or ObjectDisposedException))
        {
            // An application's handler may throw any exception; in every case no response arrived.
            cancellationToken.ThrowIfCancellationRequested();
            var isLate = end.IsCancellationRequested && !_closed.IsCancellationRequested;
            var none = new HttpResult(sent, 0, [], isLate ? NothingWithin(limit) : HttpFailure.Explain(error))
            {
                IsLate = isLate,
            };
            return isNoted ? Note(none) : none;
        }
    }

    public void Dispose()
    {
        _closed.Cancel();
        _http.Dispose();
    }

    private static string Escape(LockKey key) => key.Value switch
    {
        "." => "%2E",
        ".." => "%2E%2E",
        var value => Uri.EscapeDataString(value),
    };

    /// <summary>Returns the escaped key in a path, or an empty string if the path names no lock.</summary>
    private static string KeyIn(string path)
    {
        if (!path.StartsWith(Locks, StringComparison.Ordinal))
        {
            return "";
        }

        var end = path.AsSpan(Locks.Length).IndexOfAny('/', '?');
        return end < 0 ? path[Locks.Length..] : path.Substring(Locks.Length, end);
    }

    private static void Cancel(object? source) => ((CancellationTokenSource)source!).Cancel();

    private static string NothingWithin(TimeSpan limit) => limit < TimeSpan.FromSeconds(1)
        ? string.Create(CultureInfo.InvariantCulture, $"no answer in {limit.TotalMilliseconds:0} ms")
        : string.Create(CultureInfo.InvariantCulture, $"no answer in {limit.TotalSeconds:0.#} s");

    /// <summary>Updates <see cref="LastFailure"/> from a response.</summary>
    public HttpResult Note(in HttpResult answer)
    {
        // A request that was aborted by disposal says nothing about the server.
        LastFailure = _closed.IsCancellationRequested ? LastFailure : HttpFailure.Of(answer);
        return answer;
    }

    private static SocketsHttpHandler CreateHandler(HttpLockOptions options)
    {
        var silence = options.Timeout > ShortestPing ? options.Timeout : ShortestPing;
        var handler = new SocketsHttpHandler
        {
            // With HTTP/1.1 each waiting request has its own connection. With HTTP/2 about 100 share one, so a silently
            // dropped connection must be detected.
            MaxConnectionsPerServer = int.MaxValue,
            EnableMultipleHttp2Connections = true,
            KeepAlivePingDelay = silence,
            KeepAlivePingTimeout = silence,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            PooledConnectionLifetime = ConnectionLifetime,
            ConnectTimeout = options.Timeout,
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = false,
        };
        options.ConfigureHandler?.Invoke(handler);
        return handler;
    }
}
