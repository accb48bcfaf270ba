using System.Globalization;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>A connection string that begins with a URL, as hosters give them out:
/// <c>redis://USER:PASSWORD@HOST:PORT/DATABASE</c>, or <c>rediss://</c> for TLS, and then what may follow
/// <c>HOST:PORT</c>. What is wrong with one is said without any of its text.</summary>
internal sealed class ConnectionUrl
{
    private const string Plain = "redis://";
    private const string Tls = "rediss://";
    private const int DefaultPort = 6379;

    private string? _user;
    private string? _password;
    private int? _database;
    private bool _isTls;

    private ConnectionUrl()
    {
    }

    /// <summary>The same connection string with <c>HOST:PORT</c> in place of the URL, so without its user, password,
    /// database and TLS.</summary>
    public string Rest { get; private set; } = "";

    /// <summary>Whether a text begins as such a URL does.</summary>
    public static bool IsUrl(string text) =>
        text.StartsWith(Plain, StringComparison.OrdinalIgnoreCase)
        || text.StartsWith(Tls, StringComparison.OrdinalIgnoreCase);

    /// <summary>Reads a connection string that begins with a URL.</summary>
    /// <param name="text">The connection string.</param>
    /// <param name="url">What it says; of use when nothing is wrong.</param>
    /// <returns>What is wrong, as the end of a sentence; null when nothing is.</returns>
    public static string? Read(string text, out ConnectionUrl url)
    {
        var comma = text.IndexOf(',', StringComparison.Ordinal);
        var (first, options) = comma < 0 ? (text, "") : (text[..comma], text[comma..]);
        url = new ConnectionUrl { _isTls = first.StartsWith(Tls, StringComparison.OrdinalIgnoreCase) };
        first = first[(url._isTls ? Tls : Plain).Length..].TrimEnd();
        var at = first.LastIndexOf('@');
        var slash = first.IndexOf('/', at + 1);
        var database = slash < 0 ? "" : first[(slash + 1)..];
        var host = slash < 0 ? first[(at + 1)..] : first[(at + 1)..slash];

        // With a service of Sentinel another port is meant.
        var hasPort = host.LastIndexOf(':') > host.LastIndexOf(']')
            || ConnectionStrings.Names(options, "serviceName");
        url.Rest = (hasPort ? host : $"{host}:{DefaultPort}") + options;
        return url.ReadUser(at < 0 ? null : first[..at])
            ?? (first.AsSpan(at + 1).Contains('?') ? "has a URL with a '?': options follow after a comma"
                : host.Length == 0 || host.AsSpan().IndexOfAny("?#%") >= 0 || !ConnectionStrings.IsAddress(host)
                ? "has a URL without HOST:PORT, where the port is 1 to 65535"
                : url.ReadDatabase(database));
    }

    /// <summary>Adds what <see cref="Rest"/> leaves out. An option that follows the URL overrides it.</summary>
    public void ApplyTo(ConfigurationOptions options)
    {
        options.User ??= _user;
        options.Password ??= _password;
        options.DefaultDatabase ??= _database;
        options.Ssl |= _isTls;
    }

    private string? ReadUser(string? text)
    {
        if (text is null)
        {
            return null;
        }

        var colon = text.IndexOf(':', StringComparison.Ordinal);
        if (colon < 0)
        {
            return "has a URL with a name and no password: it takes USER:PASSWORD@, or :PASSWORD@";
        }

        if (!IsEncoded(text))
        {
            return "has a URL with a '%' that is not followed by two hex digits: write it as %25";
        }

        _user = colon == 0 ? null : Uri.UnescapeDataString(text[..colon]);
        _password = Uri.UnescapeDataString(text[(colon + 1)..]);
        return null;
    }

    private string? ReadDatabase(string text)
    {
        if (text.Length == 0)
        {
            return null;
        }

        if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            return "has a URL whose part after HOST:PORT/ is not a database number; options follow after a comma";
        }

        _database = number;
        return null;
    }

    private static bool IsEncoded(string text)
    {
        for (var at = text.IndexOf('%', StringComparison.Ordinal); at >= 0; at = text.IndexOf('%', at + 1))
        {
            if (at + 2 >= text.Length || !char.IsAsciiHexDigit(text[at + 1]) || !char.IsAsciiHexDigit(text[at + 2]))
            {
                return false;
            }
        }

        return true;
    }
}
