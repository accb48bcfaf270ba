using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A self-signed certificate for 127.0.0.1, and the redis-server options that use it.</summary>
internal sealed class TlsFiles : IDisposable
{
    /// <summary>Where the client library looks for an authority that the machine does not know.</summary>
    private const string Issuer = "SERedis_IssuerCertPath";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lockactors-tls-");
    private readonly bool _isTrusted;

    /// <param name="isTrusted">Whether the whole process trusts it, which only one test at a time may ask.</param>
    public TlsFiles(bool isTrusted = true)
    {
        _isTrusted = isTrusted;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=127.0.0.1", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        File.WriteAllText(Certificate, certificate.ExportCertificatePem());
        File.WriteAllText(Key, key.ExportPkcs8PrivateKeyPem());
        Trust(Certificate);
    }

    /// <summary>The port that speaks TLS.</summary>
    public int Port { get; } = FreePorts.Find(1)[0];

    /// <summary>Arguments of redis-server.</summary>
    public IReadOnlyList<string> Arguments =>
    [
        "--tls-port", $"{Port}", "--tls-cert-file", Certificate, "--tls-key-file", Key,
        "--tls-ca-cert-file", Certificate, "--tls-auth-clients", "no",
    ];

    private string Certificate => Path.Combine(_folder.FullName, "certificate.pem");

    private string Key => Path.Combine(_folder.FullName, "key.pem");

    public void Dispose()
    {
        Trust(null);
        _folder.Delete(recursive: true);
    }

    private void Trust(string? certificate)
    {
        if (_isTrusted)
        {
            Environment.SetEnvironmentVariable(Issuer, certificate);
        }
    }
}
