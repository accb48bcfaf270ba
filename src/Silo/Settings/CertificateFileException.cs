using System.Security.Cryptography;

namespace LockActors.Silo.Settings;

/// <summary>Thrown when a certificate file is invalid. It names the setting that refers to the file.</summary>
/// <param name="setting">The setting, without its section.</param>
/// <param name="problem">The end of a sentence that begins with the setting.</param>
internal sealed class CertificateFileException(string setting, string problem)
    : CryptographicException($"{setting} {problem}")
{
    /// <summary>The setting.</summary>
    public string Setting { get; } = setting;

    /// <summary>The end of a sentence that begins with the setting.</summary>
    public string Problem { get; } = problem;
}
