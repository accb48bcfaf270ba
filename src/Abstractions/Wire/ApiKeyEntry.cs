using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace LockActors.Wire;

/// <summary>A server's record of an API key: its hash and permissions, never the key itself. Its string form is one
/// line of <c>name=value</c> pairs: <c>name=ci role=lock sha256=HEX prefix=team-a/</c>.</summary>
/// <remarks>A key is 256 random bits, so it cannot be guessed even from a fast hash. Slow hashes are only needed for
/// passwords that people choose.</remarks>
public sealed record ApiKeyEntry
{
    /// <summary>How many prefixes one key may have: 16.</summary>
    public const int MaxPrefixes = 16;

    private const string SecretMark = "lak_";
    private const int SecretBytes = 32;

    /// <summary>The length of those bytes in Base64, without padding.</summary>
    private const int SecretLetters = 43;

    private const int MaxNameLength = 64;

    /// <summary>The name of the API key's owner, for logs; 1 to 64 visible characters of any script, including
    /// spaces.</summary>
    public required string Name { get; init; }

    /// <summary>The role that determines what the API key may do. Default: read.</summary>
    public ApiRole Role { get; init; }

    /// <summary>The SHA-256 hash of the key, 32 bytes.</summary>
    public ImmutableArray<byte> Hash { get; init; } = [];

    /// <summary>Restricts the API key to locks whose keys start with one of these prefixes. Default: none, all
    /// locks.</summary>
    public ImmutableArray<string> Prefixes { get; init; } = [];

    /// <summary>The maximum number of locks held under the API key's prefixes. Default: null, no limit.</summary>
    public int? MaxLocks { get; init; }

    /// <summary>The maximum number of requests waiting under the API key's prefixes. Default: null, no limit.</summary>
    public int? MaxWaiters { get; init; }

    /// <summary>The longest TTL that the API key may request. Default: null, the service's limit.</summary>
    public TimeSpan? MaxTtl { get; init; }

    /// <summary>Whether the server has a key of the same name with another role or other prefixes.</summary>
    internal bool HasAmbiguousName { get; init; }

    /// <summary>Generates a new API key, and returns the entry that a server stores for it.</summary>
    /// <param name="entry">The name and permissions of the new key.</param>
    /// <param name="secret">The API key. It is not stored anywhere, and cannot be recovered.</param>
    public static ApiKeyEntry Create(ApiKeyEntry entry, out string secret)
    {
        ArgumentNullException.ThrowIfNull(entry);
        var random = Convert.ToBase64String(RandomNumberGenerator.GetBytes(SecretBytes));
        secret = SecretMark + random.TrimEnd('=').Replace('+', '-').Replace('/', '_');
        return entry with { Hash = [.. HashOf(secret)] };
    }

    /// <summary>Computes the SHA-256 hash that identifies an API key.</summary>
    /// <param name="secret">The API key.</param>
    public static byte[] HashOf(string secret) => SHA256.HashData(Encoding.UTF8.GetBytes(secret));

    /// <summary>Whether a string has the format of the API keys that <see cref="Create"/> generates.</summary>
    internal static bool IsSecret(string text) =>
        text.Length == SecretMark.Length + SecretLetters && text.StartsWith(SecretMark, StringComparison.Ordinal)
        && text.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_');

    /// <summary>Compares an API key's hash with this entry in constant time.</summary>
    /// <param name="hash">The hash of the key.</param>
    public bool Matches(ReadOnlySpan<byte> hash) => CryptographicOperations.FixedTimeEquals(Hash.AsSpan(), hash);

    /// <summary>Whether this API key's prefixes allow access to a lock.</summary>
    /// <param name="key">The lock key.</param>
    public bool Covers(LockKey key) => CoversText(key.Value);

    /// <summary>Whether this API key's prefixes allow access to a lock key given as a string.</summary>
    internal bool CoversText(string key)
    {
        foreach (var prefix in Prefixes)
        {
            if (key.StartsWith(prefix, StringComparison.Ordinal))
            {
                return true;
            }
        }

        return Prefixes.IsEmpty;
    }

    /// <summary>Tries to parse an entry from its one-line string form.</summary>
    /// <param name="line">The line.</param>
    /// <param name="entry">The entry, if the method returns true.</param>
    /// <param name="error">Why the line is invalid, if the method returns false. It does not quote the line.</param>
    public static bool TryParse(
        string? line, [NotNullWhen(true)] out ApiKeyEntry? entry, [NotNullWhen(false)] out string? error)
    {
        entry = null;
        error = null;
        var read = new ApiKeyEntry { Name = "" };
        foreach (var word in (line ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var at = word.IndexOf('=', StringComparison.Ordinal);
            var name = at < 0 ? "" : word[..at];
            var value = Uri.UnescapeDataString(word[(at + 1)..]);
            var next = at < 0 ? null : read.With(name, value);
            if (next is null)
            {
                error = name switch
                {
                    "name" => $"its name is not valid: "
                        + $"{TextValidation.Explain("it", value, MaxNameLength)!.TrimEnd('.')}",
                    "role" or "sha256" or "prefix" or "max-locks" or "max-waiters" or "max-ttl-ms" =>
                        $"its {name} is not valid",
                    _ => "it has an unknown word; a blank is written as %20, and the words are name=, role=, sha256=, "
                        + "prefix=, max-locks=, max-waiters= and max-ttl-ms=",
                };
                return false;
            }

            read = next;
        }

        error = read switch
        {
            { Name: "" } => "it has no name=",
            { Hash.IsEmpty: true } => "it has no sha256=",
            { Prefixes.Length: > MaxPrefixes } => $"it has more than {MaxPrefixes} prefixes",
            _ => null,
        };
        entry = error is null ? read : null;
        return error is null;
    }

    /// <summary>Formats the entry as one line of <c>name=value</c> pairs.</summary>
    public override string ToString()
    {
        var line = new StringBuilder($"name={Escape(Name, "%40", "@")} role={Role.ToString().ToLowerInvariant()}");
        line.Append(" sha256=").Append(Convert.ToHexStringLower(Hash.AsSpan()));
        foreach (var prefix in Prefixes)
        {
            line.Append(" prefix=").Append(Escape(prefix, "%2F", "/"));
        }

        Append("max-locks", MaxLocks);
        Append("max-waiters", MaxWaiters);
        Append("max-ttl-ms", (long?)MaxTtl?.TotalMilliseconds);
        return line.ToString();

        void Append(string name, long? value)
        {
            if (value is not null)
            {
                line.Append(CultureInfo.InvariantCulture, $" {name}={value}");
            }
        }
    }

    private static string Escape(string text, string escaped, string letter) =>
        Uri.EscapeDataString(text).Replace(escaped, letter, StringComparison.Ordinal);

    private static int? Count(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : null;

    private ApiKeyEntry? With(string name, string value) => name switch
    {
        "name" when TextValidation.Explain(name, value, MaxNameLength) is null => this with { Name = value },
        "role" when Enum.GetNames<ApiRole>().Contains(value, StringComparer.OrdinalIgnoreCase) =>
            this with { Role = Enum.Parse<ApiRole>(value, ignoreCase: true) },
        "sha256" when value.Length == 2 * SHA256.HashSizeInBytes && value.All(char.IsAsciiHexDigit) =>
            this with { Hash = [.. Convert.FromHexString(value)] },
        "prefix" when LockKey.TryParse(value, out _, out _) => this with { Prefixes = Prefixes.Add(value) },
        "max-locks" when Count(value) is { } count => this with { MaxLocks = count },
        "max-waiters" when Count(value) is { } count => this with { MaxWaiters = count },
        "max-ttl-ms" when Count(value) is > 0 and var count =>
            this with { MaxTtl = TimeSpan.FromMilliseconds(count) },
        _ => null,
    };
}
