using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using LockActors.Wire;

namespace LockActors.Client.Http;

/// <summary>Reads an answer while it comes in.</summary>
/// <param name="body">The body.</param>
/// <param name="sent">The monotonic time before the request was sent.</param>
/// <param name="cancellationToken">Ends the reading.</param>
internal delegate Task ReadWhileItComes(Stream body, TimeSpan sent, CancellationToken cancellationToken);

/// <summary>Sends single requests. Whatever goes wrong on the way is an answer with a reason, not an
/// exception.</summary>
internal sealed class HttpCalls : IDisposable
{
    private const int LargestAnswer = 32 * 1024 * 1024;
    private const string Locks = "/v1/locks/";

    private static readonly MediaTypeHeaderValue Json = new("application/json");
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(5);

    // The handler takes no less.
    private static readonly TimeSpan ShortestPing = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _time;
    private readonly HttpMessageInvoker _http;
    private readonly HttpVersionPolicy _versionPolicy;
    private readonly AuthenticationHeaderValue? _authorization;
    private readonly CancellationTokenSource _closed = new();

    public HttpCalls(Uri server, HttpLockOptions options, TimeProvider time)
    {
        Server = server.AbsoluteUri.TrimEnd('/');
        _time = time;
        Holders = new PeerFeature(time);

        // With TLS the server chooses: HTTP/2 where it has it, HTTP/1.1 where not. Without TLS there is nothing to
        // choose with, so HTTP/2 must be known to be there.
        var mustBe2 = options.AssumeHttp2 && server.Scheme == Uri.UriSchemeHttp;
        var handler = options.CreateHandler is { } create
            ? ApplicationHandlers.Prepare(create())
            : CreateHandler(options);

        // HttpClient would add a time limit, a token and a copy of the headers to each request; it has them from here.
        _http = new HttpMessageInvoker(handler);
        _versionPolicy = mustBe2 ? HttpVersionPolicy.RequestVersionExact : HttpVersionPolicy.RequestVersionOrLower;
        _authorization = options.ApiKey is { } key ? new AuthenticationHeaderValue("Bearer", key) : null;
    }

    public string Server { get; }

    /// <summary>What went wrong with the newest answer; null when nothing did.</summary>
    public HttpFailure? LastFailure { get; private set; }

    /// <summary>The names of holders, which a server of the first release refuses.</summary>
    public PeerFeature Holders { get; }

    /// <summary>The path of a lock. Keys that look like steps of a path are escaped too.</summary>
    public static string PathOf(LockKey key) => Locks + Escape(key);

    /// <summary>Whether a proxy that tidies paths makes another key of this one.</summary>
    public static bool MayBeChanged(LockKey key) => key.Value.Split('/').Any(static step => step is "" or "." or "..");

    public ValueTask<HttpAnswer> PostAsync<T>(
        LockKey key, string verb, T body, JsonTypeInfo<T> type, TimeSpan limit, CancellationToken cancellationToken)
    {
        var name = Escape(key);
        return SendAsync(
            HttpMethod.Post, $"{Server}{Locks}{name}/{verb}", name, ContentOf(body, type), limit, cancellationToken);
    }

    public ValueTask<HttpAnswer> PostAsync<T>(
        string path, T body, JsonTypeInfo<T> type, TimeSpan limit, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, path, ContentOf(body, type), limit, cancellationToken);

    /// <summary>Sends a request whose answer is read while it comes in. The body of the answer is empty then.</summary>
    public ValueTask<HttpAnswer> PostAsync<T>(
        string path, T body, JsonTypeInfo<T> type, TimeSpan limit, ReadWhileItComes read) =>
        SendAsync(
            HttpMethod.Post, Server + path, "", ContentOf(body, type), limit, CancellationToken.None, read);

    public static HttpContent ContentOf<T>(T body, JsonTypeInfo<T> type)
    {
        var content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(body, type));
        content.Headers.ContentType = Json;
        return content;
    }

    public ValueTask<HttpAnswer> SendAsync(
        HttpMethod method, string path, HttpContent? content, TimeSpan limit, CancellationToken cancellationToken) =>
        SendAsync(method, Server + path, KeyIn(path), content, limit, cancellationToken);

    /// <param name="method">The method.</param>
    /// <param name="url">The whole address.</param>
    /// <param name="key">The key in it, escaped; empty when it names no lock.</param>
    /// <param name="content">The body.</param>
    /// <param name="limit">How long the answer may take.</param>
    /// <param name="cancellationToken">Ends the request.</param>
    /// <param name="read">Reads the body of an answer that is no refusal. Default: it is in the answer.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<HttpAnswer> SendAsync(
        HttpMethod method,
        string url,
        string key,
        HttpContent? content,
        TimeSpan limit,
        CancellationToken cancellationToken,
        ReadWhileItComes? read = null)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ObjectDisposedException.ThrowIf(_closed.IsCancellationRequested, typeof(HttpLockService));

        // As it stands: the usual tidying would take '%2E%2E' for the way up.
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
            request.Headers.TryAddWithoutValidation(KeyHeader.Name, key);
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
                return new HttpAnswer(sent, (int)response.StatusCode, []);
            }

            await response.Content.LoadIntoBufferAsync(LargestAnswer, end.Token).ConfigureAwait(false);
            var body = await response.Content.ReadAsByteArrayAsync(end.Token).ConfigureAwait(false);
            return Note(new HttpAnswer(sent, (int)response.StatusCode, body));
        }
        catch (Exception error) when (
            error is not (InvariantViolationException or OutOfMemoryException or ObjectDisposedException))
        {
            // A handler of the application may throw anything; whatever it is, no answer came.
            cancellationToken.ThrowIfCancellationRequested();
            var isLate = end.IsCancellationRequested && !_closed.IsCancellationRequested;
            return Note(new HttpAnswer(sent, 0, [], isLate ? NothingWithin(limit) : HttpFailure.Explain(error)));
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

    /// <summary>The key in a path, as it stands there; empty when the path names no lock.</summary>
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

    /// <summary>Remembers whether something went wrong.</summary>
    public HttpAnswer Note(in HttpAnswer answer)
    {
        // A clean-up that the end of this process cuts off says nothing of the server.
        LastFailure = _closed.IsCancellationRequested ? LastFailure : HttpFailure.Of(answer);
        return answer;
    }

    private static SocketsHttpHandler CreateHandler(HttpLockOptions options)
    {
        var silence = options.Timeout > ShortestPing ? options.Timeout : ShortestPing;
        var handler = new SocketsHttpHandler
        {
            // With HTTP/1.1 each waiting request keeps a connection of its own; with HTTP/2 about a hundred share one,
            // so that one which died in silence must be noticed.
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
