using System.Security.Cryptography.X509Certificates;

namespace LockActors.Silo.Settings;

/// <summary>A certificate with its private key.</summary>
/// <param name="Chain">The other certificates in its file: the intermediate authorities.</param>
internal sealed record LoadedCertificate(X509Certificate2 Certificate, X509Certificate2Collection Chain);
