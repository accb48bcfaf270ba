using System.Security.Cryptography.X509Certificates;

namespace LockActors.Silo.Settings;

/// <summary>Reads the certificate of a server.</summary>
internal static class CertificateFile
{
    /// <summary>Reads a certificate with its private key. If the file has several certificates, the one that matches
    /// the key is the server's.</summary>
    /// <exception cref="CertificateFileException">A file is invalid, or the password is wrong.</exception>
    public static LoadedCertificate Load(TlsSettings settings)
    {
        var file = new CertificateContent(nameof(TlsSettings.Certificate), settings.Certificate);
        var certificates = file.Certificates(settings.Password);
        if (certificates.Count == 0)
        {
            throw file.Problem("which holds no certificate as PEM, DER or PFX");
        }

        if (settings.Key.Length > 0)
        {
            var keyFile = new CertificateContent(nameof(TlsSettings.Key), settings.Key);
            using var named = keyFile.Key(settings.Password) ?? throw keyFile.Problem("which holds no private key");
            return Join(certificates, named)
                ?? throw keyFile.Problem(
                    $"whose private key does not match the certificate in '{settings.Certificate}'");
        }

        if (certificates.FirstOrDefault(static one => one.HasPrivateKey) is { } complete)
        {
            certificates.Remove(complete);
            return new(complete, certificates);
        }

        using var key = file.Key(settings.Password) ?? throw file.Problem(
            $"which holds no private key; name the file of the key in {settings.Section}:Key");
        return Join(certificates, key)
            ?? throw file.Problem("whose private key does not match its certificate");
    }

    private static LoadedCertificate? Join(
        X509Certificate2Collection certificates, System.Security.Cryptography.AsymmetricAlgorithm key)
    {
        foreach (var certificate in certificates)
        {
            if (PrivateKeyReader.Join(certificate, key) is { } joined)
            {
                using (joined)
                {
                    certificates.Remove(certificate);

                    // On some platforms TLS only accepts a key that was loaded from PKCS #12.
                    return new(
                        X509CertificateLoader.LoadPkcs12(joined.Export(X509ContentType.Pkcs12), null), certificates);
                }
            }
        }

        return null;
    }
}
