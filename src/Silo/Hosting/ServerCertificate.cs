using System.Net.Security;
using System.Security.Cryptography;
using LockActors.Silo.Settings;

namespace LockActors.Silo.Hosting;

/// <summary>The server's TLS certificate. Its files are checked when a connection begins, and reloaded if they changed.
/// If they cannot be read, the previous certificate stays in use.</summary>
/// <remarks>Kestrel's own reload closes the port for five seconds and aborts long polls, which could lose a short
/// lease.</remarks>
internal sealed class ServerCertificate
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly TlsSettings _settings;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Lock _gate = new();

    private SslStreamCertificateContext _current;
    private (DateTime Certificate, DateTime Key) _changed;
    private long _checkedAt;

    /// <exception cref="CryptographicException">A file is invalid.</exception>
    public ServerCertificate(TlsSettings settings, TimeProvider time, ILogger<ServerCertificate> log)
    {
        _settings = settings;
        _time = time;
        _log = log;
        _changed = LastChange();
        _checkedAt = time.GetTimestamp();
        _current = Read(CertificateWatch.Notice);
    }

    /// <summary>Returns the TLS options with the current certificate.</summary>
    public SslServerAuthenticationOptions Current()
    {
        lock (_gate)
        {
            if (_time.GetElapsedTime(_checkedAt) >= CheckInterval)
            {
                _checkedAt = _time.GetTimestamp();
                ReadIfChanged();
            }

            return new SslServerAuthenticationOptions { ServerCertificateContext = _current };
        }
    }

    private void ReadIfChanged()
    {
        try
        {
            var changed = LastChange();
            if (changed == _changed)
            {
                return;
            }

            // Try once for each change, because one file may be replaced before the other.
            _changed = changed;

            // No early expiry warning: an automatically renewed certificate may be valid for only a few days.
            _current = Read(notice: TimeSpan.Zero);
            _log.CertificateReplaced(
                _settings.Certificate, CertificateWatch.Show(_current.TargetCertificate.NotAfter));
        }
        catch (Exception error) when (error is CryptographicException or IOException or UnauthorizedAccessException
            or ArgumentException)
        {
            _log.CertificateNotReplaced(
                _settings.Certificate,
                error.GetBaseException().Message,
                CertificateWatch.Show(_current.TargetCertificate.NotAfter));
        }
    }

    /// <summary>Returns the files' modification times. Symbolic links are followed, because renewal tools replace
    /// links.</summary>
    private (DateTime Certificate, DateTime Key) LastChange() =>
        (LastChange(_settings.Certificate), LastChange(_settings.Key));

    private static DateTime LastChange(string file)
    {
        if (file.Length == 0)
        {
            return default;
        }

        var target = File.ResolveLinkTarget(file, returnFinalTarget: true)?.FullName ?? file;
        return File.GetLastWriteTimeUtc(target);
    }

    private SslStreamCertificateContext Read(TimeSpan notice)
    {
        var (certificate, chain) = _settings.Load();
        CertificateWatch.Check(_log, _settings.Certificate, certificate, _time.GetUtcNow(), notice);
        return SslStreamCertificateContext.Create(certificate, chain, offline: true);
    }
}
