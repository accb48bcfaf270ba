using System.Globalization;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Reads connection strings of StackExchange.Redis, also URLs. What is wrong with one is
/// said without any of its text: any part of it may be a piece of a password.</summary>
internal static class ConnectionStrings
{
    private const int MostTypos = 2;

    private static readonly TimeSpan ReconnectEvery = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ShortestLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestLimit = TimeSpan.FromSeconds(5);

    /// <summary>Suggestions for a misspelt option. Which options exist, StackExchange.Redis decides.</summary>
    private static readonly string[] Options =
    [
        "abortConnect", "allowAdmin", "asyncTimeout", "channelPrefix", "checkCertificateRevocation", "configChannel",
        "connectRetry", "connectTimeout", "defaultDatabase", "keepAlive", "name", "password", "protocol", "resolveDns",
        "ssl", "sslHost", "sslProtocols", "syncTimeout", "tiebreaker", "user",
    ];

    /// <summary>Reads one for locks, which cannot wait long for a connection. One that has fallen silent
    /// StackExchange.Redis replaces after four times its time limit for a command, which is 5 s by default.</summary>
    /// <param name="text">The connection string. What it says of time limits counts.</param>
    /// <param name="longestCommand">How long a command may take. Default: a second.</param>
    /// <param name="watchesRole">Whether servers are asked each second if they are the master, not each minute: one
    /// that becomes a replica says nothing by itself. Default: no.</param>
    public static ConfigurationOptions Read(string text, TimeSpan longestCommand = default, bool watchesRole = false)
    {
        var options = Parse(text);

        // A lock server has nothing else to do than to be back as soon as Redis is. The library looks at a lost
        // connection once in each heartbeat, and waits longer each time, by default. An attempt under way has the
        // connection string's connectTimeout all the same.
        options.HeartbeatInterval = ReconnectEvery;
        options.ReconnectRetryPolicy = new LinearRetry((int)ReconnectEvery.TotalMilliseconds);
        if (!Names(text, "asyncTimeout") && !Names(text, "syncTimeout"))
        {
            var limit = longestCommand < ShortestLimit ? ShortestLimit
                : longestCommand > LongestLimit ? LongestLimit
                : longestCommand;

            // It counts the silence in whole seconds, and four limits must be over.
            options.AsyncTimeout = (int)limit.TotalMilliseconds - 1;
        }

        if (watchesRole && !Names(text, "configCheckSeconds"))
        {
            options.ConfigCheckSeconds = 1;
        }

        SentinelTunnel.Dig(options);
        return options;
    }

    /// <summary>What is wrong, as the end of a sentence; null when StackExchange.Redis understands it.</summary>
    public static string? ProblemOf(string text)
    {
        if (ConnectionUrl.IsUrl(text))
        {
            return (ConnectionUrl.Read(text, out var url) ?? ProblemOf(url.Rest)) is { } wrong
                ? $"{wrong}; special characters of a password in a URL are percent-encoded, such as a comma as %2C"
                : null;
        }

        var parts = text.Split(',', StringSplitOptions.TrimEntries);
        var addresses = parts.TakeWhile(static part => !part.Contains('=')).Count();
        if (addresses == 0 || parts[0].Length == 0 || !parts.Take(addresses).All(IsAddress))
        {
            return "must begin with HOST:PORT; options may follow after a comma";
        }

        for (var at = addresses; at < parts.Length; at++)
        {
            if (ProblemOfOption(parts[at], at - addresses + 1) is { } problem)
            {
                var mayBePassword = parts[addresses..at].Any(
                    static part => part.StartsWith("password=", StringComparison.OrdinalIgnoreCase));
                return mayBePassword ? $"{problem}; a password cannot contain a comma here" : problem;
            }
        }

        return Parses(text) ? null : "is not a connection string of StackExchange.Redis";
    }

    /// <summary>The addresses that a connection string names, as <c>host</c> or <c>host:port</c>.</summary>
    public static IEnumerable<string> AddressesOf(string text)
    {
        if (ConnectionUrl.IsUrl(text))
        {
            ConnectionUrl.Read(text, out var url);
            text = url.Rest;
        }

        return text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Where(static part => !part.Contains('='));
    }

    /// <summary>Splits a list of connection strings: an option belongs to the address before it, and the name of a
    /// service to all addresses before it that have no options. They are its Sentinels.</summary>
    public static IReadOnlyList<string> Split(string list)
    {
        var all = new List<string>();
        foreach (var part in list.Split(',', StringSplitOptions.TrimEntries))
        {
            if (all.Count == 0 || !part.Contains('=') || ConnectionUrl.IsUrl(part))
            {
                all.Add(part);
                continue;
            }

            all[^1] += $",{part}";
            while (Names(part, "serviceName") && all.Count > 1 && !all[^2].Contains(','))
            {
                all[^2] += $",{all[^1]}";
                all.RemoveAt(all.Count - 1);
            }
        }

        return all;
    }

    /// <summary>Whether a text is <c>HOST:PORT</c>.</summary>
    public static bool IsHostAndPort(string text)
    {
        var colon = text.LastIndexOf(':');
        return colon > 0 && IsAddress(text) && IsPort(text.AsSpan(colon + 1));
    }

    /// <summary>Whether a text may be shown: it cannot hold a password, nor a piece of one.</summary>
    public static bool IsShowable(string text) =>
        text.AsSpan().IndexOfAny(",;@=") < 0 && !text.Contains("//", StringComparison.Ordinal);

    /// <summary>Whether a text is <c>HOST</c> or <c>HOST:PORT</c>. StackExchange.Redis reads a URL as a host name,
    /// which logs show; it may hold a password.</summary>
    public static bool IsAddress(string text) =>
        !text.Contains('@') && !text.Contains(' ') && !text.Contains("//", StringComparison.Ordinal) && HasPort(text);

    /// <summary>Whether what stands behind the only colon, if there is one, is a port.</summary>
    private static bool HasPort(string text)
    {
        var colon = text.IndexOf(':', StringComparison.Ordinal);
        return colon < 0 || text.LastIndexOf(':') != colon || IsPort(text.AsSpan(colon + 1));
    }

    private static bool IsPort(ReadOnlySpan<char> text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0;

    private static string? ProblemOfOption(string part, int number)
    {
        if (part.Length == 0 || IsHostAndPort(part) || Parses($"host:1,{part}") && part.Contains('='))
        {
            return null;
        }

        var name = part.Split('=', 2)[0].TrimEnd();
        var place = $"option {number} after HOST:PORT";
        return IsOption(name)
            ? $"has a value of {name} that StackExchange.Redis does not understand ({place})"
            : Options.MinBy(option => Typos(option, name)) is { } meant && Typos(meant, name) <= MostTypos
                ? $"has an option that StackExchange.Redis does not know ({place}: did you mean {meant}?)"
                : $"has an option that StackExchange.Redis does not know ({place})";
    }

    /// <summary>Whether a connection string has an option.</summary>
    public static bool Names(string text, string option) => text.Split(',', StringSplitOptions.TrimEntries).Any(
        part => part.Split('=')[0].TrimEnd().Equals(option, StringComparison.OrdinalIgnoreCase));

    private static ConfigurationOptions Parse(string text)
    {
        if (!ConnectionUrl.IsUrl(text))
        {
            return ConfigurationOptions.Parse(text);
        }

        ConnectionUrl.Read(text, out var url);
        var options = ConfigurationOptions.Parse(url.Rest);
        url.ApplyTo(options);
        return options;
    }

    /// <summary>A known option takes a value, or refuses it even where unknown options are ignored.</summary>
    private static bool IsOption(string name) => name.Length > 0 && name.All(char.IsAsciiLetter)
        && (Parses($"host:1,{name}=?") || !Parses($"host:1,{name}=?", ignoreUnknown: true));

    private static bool Parses(string text, bool ignoreUnknown = false)
    {
        try
        {
            ConfigurationOptions.Parse(text, ignoreUnknown);
            return true;
        }
        catch (Exception error) when (error is ArgumentException or FormatException or OverflowException)
        {
            return false;
        }
    }

    /// <summary>In any case; an option that is much longer or shorter is not looked at.</summary>
    private static int Typos(string option, string name) => Math.Abs(option.Length - name.Length) > MostTypos
        ? int.MaxValue
        : Spelling.Distance(option.ToUpperInvariant(), name.ToUpperInvariant());
}
