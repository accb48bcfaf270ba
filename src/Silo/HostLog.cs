using System.Runtime.InteropServices;

namespace LockActors.Silo;

internal static partial class HostLog
{
    [LoggerMessage(4005, LogLevel.Information,
        "{Holder} was not granted lock {Key} ({Outcome}).", EventName = nameof(DemoNotGranted))]
    public static partial void DemoNotGranted(this ILogger log, HolderName holder, LoggedName key, LockOutcome outcome);

    [LoggerMessage(4006, LogLevel.Debug, "{Holder} stopped.", EventName = nameof(DemoStopped))]
    public static partial void DemoStopped(this ILogger log, HolderName holder);

    [LoggerMessage(4007, LogLevel.Information,
        "{Signal}: no longer ready. The shutdown begins in {Delay} and may take {Timeout}. A second ctrl-C stops "
        + "at once.", EventName = nameof(DrainBegins))]
    public static partial void DrainBegins(this ILogger log, PosixSignal signal, TimeSpan delay, TimeSpan timeout);

    [LoggerMessage(4008, LogLevel.Information,
        "The certificate of {File} is in use now; it is valid until {NotAfter}.",
        EventName = nameof(CertificateReplaced))]
    public static partial void CertificateReplaced(this ILogger log, string file, string notAfter);

    [LoggerMessage(4009, LogLevel.Error,
        "The certificate of {File} changed and cannot be read ({Cause}). The previous one stays in use; it is valid "
        + "until {NotAfter}.", EventName = nameof(CertificateNotReplaced))]
    public static partial void CertificateNotReplaced(
        this ILogger log, string file, string cause, string notAfter);

    [LoggerMessage(4010, LogLevel.Warning,
        "Old rows of released locks could not be deleted from PostgreSQL: {Cause}. Retrying in a minute.",
        EventName = nameof(RetentionFailed))]
    public static partial void RetentionFailed(this ILogger log, string cause);

    [LoggerMessage(4011, LogLevel.Warning,
        "The certificate of {File} expires in {Days} days, at {NotAfter}. Replace it before then.",
        EventName = nameof(CertificateEnds))]
    public static partial void CertificateEnds(this ILogger log, string file, int days, string notAfter);

    [LoggerMessage(4012, LogLevel.Warning,
        "Clients refuse the certificate of {File}: it is valid from {NotBefore} until {NotAfter}.",
        EventName = nameof(CertificateRefused))]
    public static partial void CertificateRefused(
        this ILogger log, string file, string notBefore, string notAfter);

    [LoggerMessage(4013, LogLevel.Warning, "{Notice}", EventName = nameof(Notice))]
    public static partial void Notice(this ILogger log, string notice);

    [LoggerMessage(4014, LogLevel.Critical, "{Reason}", EventName = nameof(ServerEnds))]
    public static partial void ServerEnds(this ILogger log, string reason);
}
