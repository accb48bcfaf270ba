namespace LockActors.Client.Http;

/// <summary>Fits handlers that an application uses for all its requests to those of locks.</summary>
internal static class ApplicationHandlers
{
    /// <summary>Handlers that repeat what failed, by their names, for this library does not depend on their
    /// packages.</summary>
    private static readonly string[] Repeating =
    [
        "Microsoft.Extensions.Http.Resilience.ResilienceHandler",
        "Microsoft.Extensions.Http.PolicyHttpMessageHandler",
    ];

    /// <summary>Not an option of the request: a handler on the way may send a copy.</summary>
    private static readonly AsyncLocal<bool> IsForLocks = new();

    /// <summary>Leads the requests of locks around handlers that repeat them: to those the answer 408, "not acquired in
    /// time", is a failure like any other, and after some of them they let nothing through. The client tries again by
    /// itself. The handlers stay in the chain, which a factory shares with the application's own clients.</summary>
    /// <param name="handler">The first handler.</param>
    /// <returns>The handler for the requests of locks.</returns>
    public static HttpMessageHandler Prepare(HttpMessageHandler handler)
    {
        HttpMessageHandler first = new Entrance(handler);
        var last = first;
        while (last is DelegatingHandler { InnerHandler: { } inner } outer)
        {
            last = Skip(inner);
            if (last != inner && outer is not Bypass)
            {
                try
                {
                    outer.InnerHandler = new Bypass(inner, new HttpMessageInvoker(last, disposeHandler: false));
                }
                catch (InvalidOperationException)
                {
                    // The application has sent requests through it before, so it stays as it is.
                }
            }
        }

        MakeRoom(last);
        return first;
    }

    private static HttpMessageHandler Skip(HttpMessageHandler handler)
    {
        while (IsRepeating(handler) && handler is DelegatingHandler { InnerHandler: { } inner })
        {
            handler = inner;
        }

        return handler;
    }

    private static bool IsRepeating(HttpMessageHandler handler)
    {
        for (var type = handler.GetType(); type is not null; type = type.BaseType)
        {
            if (Repeating.Contains(type.FullName))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Each held request takes one of about a hundred places of an HTTP/2 connection. If there could be no
    /// second connection, as by default, renewals would wait for a place.</summary>
    private static void MakeRoom(HttpMessageHandler last)
    {
        if (last is SocketsHttpHandler { EnableMultipleHttp2Connections: false } sockets)
        {
            try
            {
                sockets.EnableMultipleHttp2Connections = true;
            }
            catch (InvalidOperationException)
            {
                // The application has sent requests through it before, so it stays as it is.
            }
        }
    }

    private sealed class Entrance(HttpMessageHandler first) : DelegatingHandler(first)
    {
        // Asynchronous, so that the mark does not reach the caller.
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            IsForLocks.Value = true;
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }
    }

    private sealed class Bypass(HttpMessageHandler repeating, HttpMessageInvoker behind) : DelegatingHandler(repeating)
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken) => IsForLocks.Value
                ? behind.SendAsync(request, cancellationToken)
                : base.SendAsync(request, cancellationToken);
    }
}
