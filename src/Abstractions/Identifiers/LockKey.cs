using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;

namespace LockActors;

/// <summary>The name of a lock. Two callers that use the same key compete for the same lock.</summary>
/// <remarks>Keys are compared ordinally. A key is 1 to <see cref="MaxLength"/> UTF-16 code units of well-formed
/// Unicode. It must not contain control characters or invisible characters (directional marks, joiners, line
/// separators), and must not be only white space.</remarks>
[JsonConverter(typeof(LockKeyConverter))]
[DataContract]
public readonly record struct LockKey : IComparable<LockKey>
{
    /// <summary>The maximum length of a key, in UTF-16 code units: 512.</summary>
    public const int MaxLength = 512;

    // The hash is cached: a key is looked up in about twenty tables, the last of them after its string has left the CPU
    // cache.
    private readonly int _hash;
    private readonly string? _value;

    private LockKey(string value)
    {
        _hash = value.GetHashCode(StringComparison.Ordinal);
        _value = value;
    }

    /// <summary>The key that health checks read. No client acquires it.</summary>
    internal static LockKey HealthProbe => new("lockactors/health");

    /// <summary>The prefix of the test leases with which silos compare their stores.</summary>
    internal static string SiloProbePrefix => $"{HealthProbe}/silo/";

    /// <summary>The key as a string; empty for the default value, which no service accepts.</summary>
    [DataMember]
    public string Value
    {
        get => _value ?? "";

        // For Newtonsoft.Json, which Orleans' grain storage uses by default.
        private init => this = string.IsNullOrEmpty(value) ? default : Parse(value);
    }

    /// <summary>Converts a string to a lock key.</summary>
    /// <param name="value">The text, 1 to <see cref="MaxLength"/> code units.</param>
    /// <exception cref="ArgumentException">The string is not a valid key; the message states the limit.</exception>
    public static LockKey Parse(string? value) =>
        TryParse(value, out var key, out var error) ? key : throw new ArgumentException(error, nameof(value));

    /// <summary>Tries to convert a string to a lock key.</summary>
    /// <param name="value">The string to parse.</param>
    /// <param name="key">The key, if the method returns true.</param>
    /// <param name="error">Why the string is invalid, if the method returns false.</param>
    public static bool TryParse(string? value, out LockKey key, [NotNullWhen(false)] out string? error)
    {
        error = TextValidation.Explain("key", value, MaxLength);
        key = error is null ? new LockKey(value!) : default;
        return error is null;
    }

    /// <summary>Converts any string to a valid lock key, for names chosen by a user or another library. A valid key is
    /// used unchanged. Any other string (empty, too long, or with invisible characters) becomes its readable prefix
    /// plus a hash of the whole string, so different strings give different keys.</summary>
    /// <param name="name">The text, of any length.</param>
    /// <exception cref="ArgumentNullException">The name is null.</exception>
    public static LockKey FromName(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return new(HashedLockKey.IsOne(name) || TextValidation.Explain("key", name, MaxLength) is not null
            ? HashedLockKey.Of(name)
            : name);
    }

    /// <summary>Converts a string to a lock key; equivalent to <see cref="Parse"/>.</summary>
    /// <param name="value">The text, 1 to <see cref="MaxLength"/> code units.</param>
    public static implicit operator LockKey(string value) => Parse(value);

    /// <inheritdoc/>
    public int CompareTo(LockKey other) => string.CompareOrdinal(Value, other.Value);

    /// <inheritdoc/>
    public override int GetHashCode() => _hash;

    /// <inheritdoc/>
    public override string ToString() => Value;
}
