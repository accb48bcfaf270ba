using System.ComponentModel.DataAnnotations;
using System.Security.Cryptography.X509Certificates;

namespace LockActors.Silo.Settings;

/// <summary>TLS between silos, and between silos and clients of the cluster.</summary>
internal sealed record ClusterTlsSettings : TlsSettings
{
    internal override string Section => "Silo:Tls";

    /// <summary>The file of the authority whose certificates are trusted. Required with a certificate.</summary>
    public string Authority { get; init; } = "";

    /// <summary>Whether clients need a certificate too. Default: true.</summary>
    public bool? Mutual { get; init; }

    /// <summary>Reads the certificates that are trusted.</summary>
    /// <exception cref="CertificateFileException">The file holds none.</exception>
    public X509Certificate2Collection LoadAuthorities()
    {
        var file = new CertificateContent(nameof(Authority), Authority);
        var found = file.Certificates(Password);
        return found.Count > 0 ? found : throw file.Problem("which holds no certificate as PEM, DER or PFX");
    }

    public override IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        if (IsOn && Authority.Length == 0)
        {
            return [new("needs Silo:Tls:Authority, the file of the authority to trust", [nameof(Certificate)])];
        }

        var authority = IsOn ? ProblemOf(() => LoadAuthorities()) : null;
        return [.. base.Validate(validationContext), .. authority is null ? [] : new[] { authority }];
    }

    protected override string? Orphan() => base.Orphan() ?? this switch
    {
        { Authority.Length: > 0 } => nameof(Authority),
        { Mutual: not null } => nameof(Mutual),
        _ => null,
    };
}
