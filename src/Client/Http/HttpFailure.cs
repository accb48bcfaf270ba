using System.Net.Sockets;
using System.Security.Authentication;

namespace LockActors.Client.Http;

/// <summary>A failed HTTP request: no response, a transient error status, or denied access.</summary>
/// <param name="Status">The HTTP status; 0 if no response arrived.</param>
/// <param name="Reason">A human-readable reason, without a final period.</param>
internal sealed record HttpFailure(int Status, string Reason)
{
    private const string Tls = "the TLS connection failed: ";

    /// <summary>Whether the failure may be transient. An untrusted certificate and denied access are
    /// permanent.</summary>
    public bool MayPass => new HttpResult(default, Status, []).IsTransient
        && !Reason.StartsWith(Tls, StringComparison.Ordinal);

    /// <summary>Returns the failure that a response represents, or null.</summary>
    public static HttpFailure? Of(in HttpResult answer) =>
        answer.IsTransient || answer.ReadRefusal() is not null ? new(answer.Status, answer.Explain()) : null;

    /// <summary>Describes why a request failed, using the innermost useful exception.</summary>
    public static string Explain(Exception error)
    {
        var cause = error;
        var isTls = false;

        // Stop before a SocketException: its wrapper has the same message, plus the address.
        while (cause.InnerException is { } inner and not SocketException)
        {
            cause = inner;
            isTls = isTls || inner is AuthenticationException;
        }

        return isTls ? Tls + cause.Message : cause.Message;
    }
}
