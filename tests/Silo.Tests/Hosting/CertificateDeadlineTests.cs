using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using LockActors.Silo.Hosting;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Silo.Tests.Hosting;

/// <summary>When a certificate causes a warning, and when its file is read again.</summary>
public sealed class CertificateDeadlineTests
{
    private const string Refused = "Clients refuse";
    private const string Expires = "The certificate";

    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);

    private readonly SimClock _clock = new();

    /// <summary>The certificate is valid from day 0 to day 90.</summary>
    [Theory]
    [InlineData(0, Refused, null)]
    [InlineData(60, null, Expires)]
    [InlineData(90, Expires, Refused)]
    public void Warning_ChangesAtTheStartTheNoticeAndTheEnd(int day, string? before, string? after)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = NewCertificate(key);
        var change = _clock.GetUtcNow().AddDays(day);

        Assert.Equal((before, after), (WarningAt(change - Tick), WarningAt(change)));

        string? WarningAt(DateTimeOffset now)
        {
            using var log = new LogLines(LogLevel.Warning);
            CertificateWatch.Check(log, "server.pem", certificate, now, CertificateWatch.Notice);
            return log.All.SingleOrDefault() is { } line ? string.Join(' ', line.Split(' ')[..2]) : null;
        }
    }

    [Fact]
    public async Task File_AfterEachCheck_IsReadAgainASecondLater()
    {
        await using var folder = new TempFolder();
        var path = folder.PathOf("server.pem");
        var shown = Replace();
        var server = new ServerCertificate(
            new() { Certificate = path }, _clock, NullLogger<ServerCertificate>.Instance);

        for (var round = 0; round < 2; round++)
        {
            _clock.Advance(TimeSpan.FromSeconds(1) - Tick);
            var next = Replace();
            Assert.Equal(shown, Current());
            _clock.Advance(Tick);
            Assert.Equal(shown = next, Current());
        }

        string Current() => server.Current().ServerCertificateContext!.TargetCertificate.Thumbprint;

        string Replace()
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            using var certificate = NewCertificate(key);
            File.WriteAllText(path, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");
            File.SetLastWriteTimeUtc(path, _clock.GetUtcNow().UtcDateTime.AddHours(_clock.Now.TotalSeconds));
            return certificate.Thumbprint;
        }
    }

    private X509Certificate2 NewCertificate(ECDsa key) =>
        new CertificateRequest("CN=locks.example", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(_clock.GetUtcNow(), _clock.GetUtcNow().AddDays(90));
}
