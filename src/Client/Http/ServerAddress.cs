namespace LockActors.Client.Http;

/// <summary>Validates lock server addresses. They appear in messages and logs, so they must not contain
/// credentials.</summary>
internal static class ServerAddress
{
    /// <summary>Returns why an address is invalid, as the end of a sentence, or null if it is valid. It never quotes an
    /// address that may contain a password.</summary>
    /// <param name="isResolved">Whether the application's handler may resolve names such as
    /// <c>https+http://locks</c>.</param>
    public static string? ProblemOf(string address, bool isResolved = false)
    {
        var isHttp = Uri.TryCreate(address, UriKind.Absolute, out var uri)
            && uri.Scheme.Split('+', isResolved ? int.MaxValue : 1).All(static scheme =>
                scheme == Uri.UriSchemeHttp || scheme == Uri.UriSchemeHttps);
        if (isHttp && uri!.UserInfo.Length == 0)
        {
            return null;
        }

        return address.Contains('@')
            ? "must be an address without a user name and password, which logs would show; use an API key"
            : $"{(address.Contains('=') ? "" : $"'{address}' ")}must be an address such as http://127.0.0.1:8080";
    }

    /// <summary>Parses a configured address. If it is missing, the error shows an example.</summary>
    /// <exception cref="ArgumentException">The address is invalid.</exception>
    public static Uri Parse(string? server) => ProblemOf(server ?? "", isResolved: true) is { } problem
        ? throw new ArgumentException($"The server {problem}.", nameof(server))
        : new Uri(server!);

    /// <exception cref="ArgumentException">The address is invalid.</exception>
    public static void Require(Uri server, bool isResolved)
    {
        ArgumentNullException.ThrowIfNull(server);
        if (ProblemOf(server.OriginalString, isResolved) is { } problem)
        {
            throw new ArgumentException($"The server {problem}.", nameof(server));
        }
    }
}
