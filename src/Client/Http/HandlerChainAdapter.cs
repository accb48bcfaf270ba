namespace LockActors.Client.Http;

/// <summary>Adapts an application's shared HTTP handler chain for lock requests.</summary>
internal static class HandlerChainAdapter
{
    /// <summary>The retry handlers, by type name, because this library does not reference their packages.</summary>
    private static readonly string[] RetryHandlerTypes =
    [
        "Microsoft.Extensions.Http.Resilience.ResilienceHandler",
        "Microsoft.Extensions.Http.PolicyHttpMessageHandler",
    ];

    /// <summary>Whether the current async flow is sending a lock request. This is not a request option, because a
    /// handler in the chain may send a copy of the request.</summary>
    private static readonly AsyncLocal<bool> IsForLocks = new();

    /// <summary>Routes lock requests around retry handlers. They treat 408, "not acquired in time", as a failure and
    /// eventually open their circuit breaker; the lock client does its own retries. The handlers stay in the chain,
    /// which a factory shares with the application's other clients.</summary>
    /// <returns>The handler to use for lock requests.</returns>
    public static HttpMessageHandler Prepare(HttpMessageHandler handler)
    {
        HttpMessageHandler first = new LockRequestMarker(handler);
        var last = first;
        while (last is DelegatingHandler { InnerHandler: { } inner } outer)
        {
            last = Skip(inner);
            if (last != inner && outer is not RetryBypass)
            {
                try
                {
                    outer.InnerHandler = new RetryBypass(inner, new HttpMessageInvoker(last, disposeHandler: false));
                }
                catch (InvalidOperationException)
                {
                    // The handler has already sent requests, so it can no longer be changed.
                }
            }
        }

        AllowMoreConnections(last);
        return first;
    }

    private static HttpMessageHandler Skip(HttpMessageHandler handler)
    {
        while (IsRetryHandler(handler) && handler is DelegatingHandler { InnerHandler: { } inner })
        {
            handler = inner;
        }

        return handler;
    }

    private static bool IsRetryHandler(HttpMessageHandler handler)
    {
        for (var type = handler.GetType(); type is not null; type = type.BaseType)
        {
            if (RetryHandlerTypes.Contains(type.FullName))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Enables multiple HTTP/2 connections. Each long poll uses one of about 100 streams of a connection, so
    /// with the default of one connection renewals could wait for a free stream.</summary>
    private static void AllowMoreConnections(HttpMessageHandler last)
    {
        if (last is SocketsHttpHandler { EnableMultipleHttp2Connections: false } sockets)
        {
            try
            {
                sockets.EnableMultipleHttp2Connections = true;
            }
            catch (InvalidOperationException)
            {
                // The handler has already sent requests, so it can no longer be changed.
            }
        }
    }

    private sealed class LockRequestMarker(HttpMessageHandler first) : DelegatingHandler(first)
    {
        // The method is async so that the AsyncLocal value does not leak to the caller.
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            IsForLocks.Value = true;
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }
    }

    private sealed class RetryBypass(HttpMessageHandler retrying, HttpMessageInvoker behind)
        : DelegatingHandler(retrying)
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken) => IsForLocks.Value
                ? behind.SendAsync(request, cancellationToken)
                : base.SendAsync(request, cancellationToken);
    }
}
