using System.Security.Cryptography.X509Certificates;
using LockActors.Silo.Settings;

namespace LockActors.Silo.Tests.Settings;

/// <summary>Certificates are read in the forms that authorities and OpenSSL hand over. Where files do not fit, one line
/// says which and why.</summary>
public sealed class CertificateSettingsTests(CertificateFiles files) : IClassFixture<CertificateFiles>
{
    [Theory]
    [InlineData("--Http:Tls:Certificate server.pem --Http:Tls:Key server.key", 0)]
    [InlineData("--Http:Tls:Certificate server.pem --Http:Tls:Key rsa.key", 0)]
    [InlineData("--Http:Tls:Certificate server.pem --Http:Tls:Key key.der", 0)]
    [InlineData("--Http:Tls:Certificate server.pem --Http:Tls:Key locked.key --Http:Tls:Password hush", 0)]
    [InlineData("--Http:Tls:Certificate server.der --Http:Tls:Key locked.der --Http:Tls:Password hush", 0)]
    [InlineData("--Http:Tls:Certificate server.der --Http:Tls:Key server.key --Http:Tls:Password idle", 0)]
    [InlineData("--Http:Tls:Certificate both.pem", 0)]
    [InlineData("--Http:Tls:Certificate utf16.pem", 0)]
    [InlineData("--Http:Tls:Certificate mixed.pem --Http:Tls:Key server.key", 0)]
    [InlineData("--Http:Tls:Certificate chain.pem --Http:Tls:Key server.key", 1)]
    [InlineData("--Http:Tls:Certificate server.pfx --Http:Tls:Password hush", 0)]
    [InlineData("--Http:Tls:Certificate chain.pfx --Http:Tls:Password hush", 1)]
    public void Read_OfEachForm_FindsTheCertificateWithItsKey(string line, int others)
    {
        var errors = SettingsBinder.Bind(
            new SettingsSources(CommandLine.Read(files.Complete(line))!), out var settings);

        Assert.Empty(errors);
        var (certificate, chain) = settings.Http.Tls.Load();
        Assert.Equal((files.Thumbprint, others), (certificate.Thumbprint, chain.Count));
        using var key = certificate.GetRSAPrivateKey();
        Assert.NotNull(key);
    }

    [Theory]
    [InlineData("--Http:Tls:Certificate none.pem", "--Http:Tls:Certificate names 'none.pem', which does not exist.")]
    [InlineData("--Http:Tls:Certificate folder", "--Http:Tls:Certificate names 'folder', which is a folder.")]
    [InlineData("--Http:Tls:Certificate empty.pem", "--Http:Tls:Certificate names 'empty.pem', which is empty.")]
    [InlineData("--Http:Tls:Certificate /dev/zero",
        "--Http:Tls:Certificate names '/dev/zero', which is larger than 1 MiB.")]
    [InlineData("--Http:Tls:Certificate noise.pfx",
        "--Http:Tls:Certificate names 'noise.pfx', which holds no certificate as PEM, DER or PFX.")]
    [InlineData("--Http:Tls:Certificate server.key --Http:Tls:Key server.pem",
        "--Http:Tls:Certificate names 'server.key', which holds no certificate as PEM, DER or PFX.")]
    [InlineData("--Http:Tls:Certificate server.pem",
        "--Http:Tls:Certificate names 'server.pem', which holds no private key; name the file of the key in "
        + "Http:Tls:Key.")]
    [InlineData("--Http:Tls:Certificate server.der",
        "--Http:Tls:Certificate names 'server.der', which holds no private key; name the file of the key in "
        + "Http:Tls:Key.")]
    [InlineData("--Http:Tls:Certificate mixed.pem",
        "--Http:Tls:Certificate names 'mixed.pem', whose private key does not match its certificate.")]
    [InlineData("--Http:Tls:Certificate server.pem --Http:Tls:Key none.key",
        "--Http:Tls:Key names 'none.key', which does not exist.")]
    [InlineData("--Http:Tls:Certificate server.pem --Http:Tls:Key server.pem",
        "--Http:Tls:Key names 'server.pem', which holds no private key.")]
    [InlineData("--Http:Tls:Certificate server.pem --Http:Tls:Key other.key",
        "--Http:Tls:Key names 'other.key', whose private key does not match the certificate in 'server.pem'.")]
    [InlineData("--Http:Tls:Certificate server.pem --Http:Tls:Key old.key",
        "--Http:Tls:Key names 'old.key', whose private key cannot be read: it is encrypted in an old form, which "
        + "'openssl pkcs8 -topk8' turns into the new one.")]
    [InlineData("--Http:Tls:Certificate server.pem --Http:Tls:Key locked.key",
        "Http:Tls:Password is missing: 'locked.key' needs one.")]
    [InlineData("--Http:Tls:Certificate server.pem --Http:Tls:Key locked.der --Http:Tls:Password wrong",
        "--Http:Tls:Password does not open 'locked.der'.")]
    [InlineData("--Http:Tls:Certificate server.pfx", "Http:Tls:Password is missing: 'server.pfx' needs one.")]
    [InlineData("--Http:Tls:Certificate server.pfx --Http:Tls:Password wrong",
        "--Http:Tls:Password does not open 'server.pfx'.")]
    [InlineData("--Silo:Tls:Certificate server.pem --Silo:Tls:Authority server.der",
        "--Silo:Tls:Certificate names 'server.pem', which holds no private key; name the file of the key in "
        + "Silo:Tls:Key.")]
    [InlineData("--Silo:Tls:Certificate both.pem --Silo:Tls:Authority server.key",
        "--Silo:Tls:Authority names 'server.key', which holds no certificate as PEM, DER or PFX.")]
    public void Read_OfFilesThatDoNotFit_SaysWhichAndWhy(string line, string expected)
    {
        var errors = SettingsBinder.Bind(new SettingsSources(CommandLine.Read(files.Complete(line))!), out _);

        var folder = files.PathOf("folder");
        Assert.Equal(
            expected,
            Assert.Single(errors).Replace($"'{folder}'", "'folder'", StringComparison.Ordinal)
                .Replace(folder + Path.DirectorySeparatorChar, "", StringComparison.Ordinal));
    }
}
