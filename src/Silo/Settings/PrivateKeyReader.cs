using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace LockActors.Silo.Settings;

/// <summary>Reads private keys of RSA and ECDSA.</summary>
internal static class PrivateKeyReader
{
    /// <summary>The <see cref="Exception.HResult"/> that .NET gives for a wrong password, on every platform.</summary>
    public const int WrongPassword = unchecked((int)0x80070056);

    /// <summary>The first private key of a text; null when there is none.</summary>
    public static AsymmetricAlgorithm? OfPem(string pem, string? password)
    {
        if (pem.Contains("Proc-Type: 4,ENCRYPTED", StringComparison.Ordinal))
        {
            throw new CryptographicException(
                "it is encrypted in an old form, which 'openssl pkcs8 -topk8' turns into the new one");
        }

        for (var rest = pem.AsSpan(); PemEncoding.TryFind(rest, out var found); rest = rest[found.Location.End..])
        {
            if (rest[found.Label].EndsWith("PRIVATE KEY", StringComparison.Ordinal))
            {
                return OfDer(Convert.FromBase64String(rest[found.Base64Data].ToString()), password)
                    ?? throw new CryptographicException("it is neither an RSA nor an ECDSA key");
            }
        }

        return null;
    }

    /// <summary>The private key of a binary file, in whichever form; null when there is none.</summary>
    public static AsymmetricAlgorithm? OfDer(byte[] der, string? password)
    {
        if (IsEncrypted(der))
        {
            return Import(RSA.Create, key => key.ImportEncryptedPkcs8PrivateKey(password, der, out _))
                ?? Import(ECDsa.Create, key => key.ImportEncryptedPkcs8PrivateKey(password, der, out _))
                ?? throw new CryptographicException(WrongPassword);
        }

        return Import(RSA.Create, key => key.ImportPkcs8PrivateKey(der, out _))
            ?? Import(ECDsa.Create, key => key.ImportPkcs8PrivateKey(der, out _))
            ?? Import(RSA.Create, key => key.ImportRSAPrivateKey(der, out _))
            ?? Import(ECDsa.Create, key => key.ImportECPrivateKey(der, out _));
    }

    /// <summary>Combines a certificate with its private key. Returns null if the key does not match.</summary>
    public static X509Certificate2? Join(X509Certificate2 certificate, AsymmetricAlgorithm key)
    {
        try
        {
            return key is RSA rsa ? certificate.CopyWithPrivateKey(rsa) : certificate.CopyWithPrivateKey((ECDsa)key);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    private static AsymmetricAlgorithm? Import<T>(Func<T> create, Action<T> import)
        where T : AsymmetricAlgorithm
    {
        var key = create();
        try
        {
            import(key);
            return key;
        }
        catch (CryptographicException)
        {
            key.Dispose();
            return null;
        }
    }

    /// <summary>Whether the data is an encrypted PKCS #8 key: an algorithm identifier followed by the
    /// ciphertext.</summary>
    private static bool IsEncrypted(byte[] der)
    {
        try
        {
            var parts = new AsnReader(der, AsnEncodingRules.BER).ReadSequence();
            parts.ReadSequence();
            parts.ReadOctetString();
            return !parts.HasData;
        }
        catch (AsnContentException)
        {
            return false;
        }
    }
}
