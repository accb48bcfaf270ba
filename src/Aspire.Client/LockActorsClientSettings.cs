using System.Data.Common;
using LockActors.Client.Http;

namespace LockActors.Aspire.Client;

/// <summary>The connection and telemetry settings of a lock client in an Aspire application.</summary>
public sealed class LockActorsClientSettings
{
    /// <summary>The lock server's address, for example <c>http://127.0.0.1:8080</c>. Default: from the connection
    /// string.</summary>
    public Uri? Endpoint { get; set; }

    /// <summary>The options of the HTTP transport. Default: the defaults of <see cref="HttpLockOptions"/>, with the API
    /// key from the connection string.</summary>
    public HttpLockOptions Http { get; } = new();

    /// <summary>Whether to disable the health check for the lock server. Default: false.</summary>
    public bool DisableHealthChecks { get; set; }

    /// <summary>Whether to disable OpenTelemetry tracing of locks. Default: false.</summary>
    public bool DisableTracing { get; set; }

    /// <summary>Whether to disable OpenTelemetry metrics of locks. Default: false.</summary>
    public bool DisableMetrics { get; set; }

    /// <summary>Applies a connection string: an address alone, or <c>Endpoint=ADDRESS;Key=KEY</c>.</summary>
    /// <exception cref="ArgumentException">The string has neither format.</exception>
    internal void Read(string connectionString)
    {
        if (Uri.TryCreate(connectionString, UriKind.Absolute, out var address)
            && address.Scheme.StartsWith(Uri.UriSchemeHttp, StringComparison.Ordinal)
            && !connectionString.Contains(';', StringComparison.Ordinal))
        {
            Endpoint = address;
            return;
        }

        foreach (KeyValuePair<string, object> word in
            new DbConnectionStringBuilder { ConnectionString = connectionString })
        {
            switch (word.Key)
            {
                case "endpoint":
                    Endpoint = new Uri($"{word.Value}", UriKind.RelativeOrAbsolute);
                    break;
                case "key":
                    Http.ApiKey = $"{word.Value}";
                    break;
                default:
                    throw new ArgumentException("The connection string has an unknown key.", nameof(connectionString));
            }
        }
    }
}
