namespace LockActors.Client.Http;

/// <summary>Options for <see cref="HttpLockService"/>.</summary>
public sealed class HttpLockOptions
{
    /// <summary>The long-poll timeout, not how long a lock is held: how long one waiting HTTP request stays open before
    /// it is repeated with the same request id. Default: 20 s; range: 100 ms to 1 minute. Keep it below the idle
    /// timeout of any proxy in between.</summary>
    public TimeSpan HoldFor { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>The response timeout, in addition to the time of a long poll. Default: 5 s; range: 50 ms to 1
    /// minute.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>The initial delay before a waiting request is retried after a failure. It doubles with each failure, up
    /// to <see cref="LongestRetry"/>. Default: 100 ms; range: 10 ms to 10 s.</summary>
    public TimeSpan ShortestRetry { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The maximum delay before a waiting request is retried. Default: 1 s; range: 10 ms to 1 minute. Keep it
    /// well below the service's <see cref="LockLimits.LivenessWindow"/>.</summary>
    public TimeSpan LongestRetry { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>The API key to send with every request, as printed by <c>lockctl key new</c>. Default: null, none. An
    /// <c>http://</c> server receives it in clear text, so use TLS between machines.</summary>
    public string? ApiKey { get; set; }

    /// <summary>Whether to use HTTP/2 without TLS for an <c>http://</c> server. Default: false, HTTP/1.1. With
    /// <c>https://</c>, HTTP/2 is used whenever the server offers it.</summary>
    public bool AssumeHttp2 { get; set; }

    /// <summary>Customizes the default HTTP handler, for example its certificate validation. Default: null. It is
    /// ignored if <see cref="CreateHandler"/> is set.</summary>
    public Action<SocketsHttpHandler>? ConfigureHandler { get; set; }

    /// <summary>Creates a custom HTTP handler, for example for a proxy, extra headers, or
    /// <c>IHttpMessageHandlerFactory</c>. It may resolve service discovery names such as <c>https+http://locks</c>.
    /// Default: null, a handler that pools connections and uses no proxy.</summary>
    public Func<HttpMessageHandler>? CreateHandler { get; set; }

    /// <summary>Validates that each option is within its allowed range.</summary>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of range; the message states the value and the
    /// range.</exception>
    public void Validate()
    {
        OptionRanges.Require(HoldFor, TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(1), nameof(HoldFor));
        OptionRanges.Require(Timeout, TimeSpan.FromMilliseconds(50), TimeSpan.FromMinutes(1), nameof(Timeout));
        OptionRanges.Require(
            ShortestRetry, TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(10), nameof(ShortestRetry));
        OptionRanges.Require(
            LongestRetry, TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(1), nameof(LongestRetry));
        if (ApiKey is not null && (ApiKey.Length == 0 || !ApiKey.All(static letter => letter is > ' ' and <= '~')))
        {
            // Do not include the value, which is a secret.
            throw new ArgumentOutOfRangeException(nameof(ApiKey), "ApiKey must be printable ASCII without spaces.");
        }
    }
}
