using System.ComponentModel.DataAnnotations;

namespace LockActors.Silo.Settings;

/// <summary>The settings of a TLS certificate and its private key.</summary>
internal record TlsSettings : IValidatableObject
{
    /// <summary>A PEM, DER or PFX file with the certificate, followed by any intermediate certificates. Default: none,
    /// no TLS.</summary>
    public string Certificate { get; init; } = "";

    /// <summary>The file of the key, as PEM or DER. Default: none, the key is in the file of the
    /// certificate.</summary>
    public string Key { get; init; } = "";

    /// <summary>The password of the files. Default: none.</summary>
    [Redact]
    public string? Password { get; init; }

    public bool IsOn => Certificate.Length > 0;

    /// <summary>The configuration section of these settings.</summary>
    internal virtual string Section => "Http:Tls";

    /// <summary>Reads the files.</summary>
    /// <exception cref="CertificateFileException">A file is invalid.</exception>
    public LoadedCertificate Load() => CertificateFile.Load(this);

    public virtual IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        if (!IsOn)
        {
            if (Orphan() is { } orphan)
            {
                yield return new($"is given without {Section}:Certificate", [orphan]);
            }
        }
        else if (ProblemOf(() => Load().Certificate.Dispose()) is { } problem)
        {
            yield return problem;
        }
    }

    protected static ValidationResult? ProblemOf(Action load)
    {
        try
        {
            load();
            return null;
        }
        catch (CertificateFileException error)
        {
            return new(error.Problem, [error.Setting]);
        }
    }

    /// <summary>Returns the name of a setting that is set although it needs a certificate, or null.</summary>
    protected virtual string? Orphan() => this switch
    {
        { Key.Length: > 0 } => nameof(Key),
        { Password: not null } => nameof(Password),
        _ => null,
    };
}
