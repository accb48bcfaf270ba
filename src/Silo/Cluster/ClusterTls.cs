using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using LockActors.Silo.Settings;
using Orleans.Connections.Security;

namespace LockActors.Silo.Cluster;

/// <summary>TLS between silos, and between silos and Orleans clients. The silo has one certificate, and trusts only the
/// configured certificate authority, regardless of the host's trust store.</summary>
/// <remarks>Host names are not checked: silos connect by IP address, and only members get a certificate from this
/// authority.</remarks>
internal sealed class ClusterTls(X509Certificate2 certificate, X509Certificate2Collection authorities, bool mutual)
{
    /// <summary>Reads the files that the settings name.</summary>
    /// <exception cref="CertificateFileException">A file is invalid.</exception>
    public static ClusterTls Load(ClusterTlsSettings settings) =>
        new(settings.Load().Certificate, settings.LoadAuthorities(), settings.Mutual ?? true);

    public void Apply(TlsOptions options)
    {
        options.LocalCertificate = certificate;
        options.RemoteCertificateMode = mutual
            ? RemoteCertificateMode.RequireCertificate
            : RemoteCertificateMode.AllowCertificate;
        options.ClientCertificateMode = options.RemoteCertificateMode;
        options.RemoteCertificateValidation = IsTrusted;
    }

    private bool IsTrusted(X509Certificate2 remote, X509Chain? received, SslPolicyErrors errors)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(authorities);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        if (received is not null)
        {
            chain.ChainPolicy.ExtraStore.AddRange(received.ChainPolicy.ExtraStore);
        }

        return chain.Build(remote);
    }
}
