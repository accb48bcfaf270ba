using System.Net.Http.Headers;

namespace LockActors.Wire;

/// <summary>The headers that give the reason of a cancellation. A server that does not know one ignores it, whereas it
/// would refuse an unknown field.</summary>
internal static class CancelReasonHeader
{
    public const string Name = "X-LockActors-Cancel-Reason";
    public const string SenderName = "X-LockActors-Cancel-Sender";

    private const string Timeout = "timeout";
    private const string Proxy = "proxy";

    public static void Write(HttpHeaders headers, CancelReason reason)
    {
        if (reason != CancelReason.Cancelled)
        {
            headers.Add(Name, Timeout);
        }

        if (reason == CancelReason.ProxyTimeout)
        {
            headers.Add(SenderName, Proxy);
        }
    }

    public static CancelReason Read(string? reason, string? sender) => (reason, sender) switch
    {
        (Timeout, Proxy) => CancelReason.ProxyTimeout,
        (Timeout, _) => CancelReason.Timeout,
        _ => CancelReason.Cancelled,
    };
}
