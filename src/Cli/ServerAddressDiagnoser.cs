using LockActors.Client.Http;
using LockActors.Wire;

namespace LockActors.Cli;

/// <summary>Diagnoses an address that does not respond like a lock server, for example because it uses HTTPS.</summary>
internal static class ServerAddressDiagnoser
{
    private const int Ok = 200;
    private const int BadRequest = 400;

    private static readonly TimeSpan Timeout = new HttpLockOptions().Timeout;

    /// <summary>Explains an error in one line. If the address may belong to another kind of server, it is
    /// probed.</summary>
    public static async ValueTask<string> ExplainAsync(Session session, LockException error)
    {
        if (error is LockUnavailableException && session.Opened is { } server)
        {
            var found = session.LastFailure is { } failure
                ? await FindHttpsAsync(server, failure, session.Time).ConfigureAwait(false)
                : await AskAsync(session, server).ConfigureAwait(false);
            if (found is not null)
            {
                return $"{server} is {found}";
            }
        }

        return session.Explain(error);
    }

    /// <summary>Classifies a server by its liveness response. Returns null for a lock server, or if it is
    /// unknown.</summary>
    public static async ValueTask<string?> FindAsync(string server, HttpResult live, TimeProvider time)
    {
        if (live.Status == Ok && live.Read(WireJson.Default.HealthAnswer) is not null)
        {
            return null;
        }

        if (await FindHttpsAsync(server, new(live.Status, live.Explain()), time).ConfigureAwait(false) is { } hint)
        {
            return hint;
        }

        return live.Status == 0 ? null : $"not a lock server: {live.Explain()}";
    }

    /// <summary>Returns a hint if a server that was given as <c>http://</c> uses HTTPS; otherwise null.</summary>
    public static async ValueTask<string?> FindHttpsAsync(string server, HttpFailure failure, TimeProvider time)
    {
        // Some HTTPS servers close a plain connection, and some respond with 400.
        var mayBe = failure.Status == BadRequest || (failure.Status == 0
            && (failure.Reason.Contains(nameof(HttpRequestError.ResponseEnded), StringComparison.Ordinal)
                || failure.Reason.Contains("reset by peer", StringComparison.Ordinal)));
        var named = new UriBuilder(server);
        if (!mayBe || named.Scheme != Uri.UriSchemeHttp)
        {
            return null;
        }

        var secure = new UriBuilder(server) { Scheme = Uri.UriSchemeHttps, Port = named.Port }.Uri;
        return await SpeaksTlsAsync(secure, time).ConfigureAwait(false)
            ? $"an HTTPS server: use {secure.AbsoluteUri.TrimEnd('/')}"
            : null;
    }

    private static async ValueTask<string?> AskAsync(Session session, string server)
    {
        using var calls = new HttpSender(new Uri(server), session.HttpOptions(), session.Time);
        var live = await calls.SendAsync(HttpMethod.Get, "/health/live", null, Timeout, CancellationToken.None)
            .ConfigureAwait(false);
        return await FindAsync(server, live, session.Time).ConfigureAwait(false);
    }

    /// <summary>Whether a server presents a TLS certificate. The handshake is aborted, so no request is sent.</summary>
    private static async ValueTask<bool> SpeaksTlsAsync(Uri server, TimeProvider time)
    {
        var found = false;
        var options = new HttpLockOptions
        {
            ConfigureHandler = handler => handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, _) =>
            {
                found = true;
                return false;
            },
        };
        using var calls = new HttpSender(server, options, time);
        await calls.SendAsync(HttpMethod.Get, "/health/live", null, Timeout, CancellationToken.None)
            .ConfigureAwait(false);
        return found;
    }
}
