using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;

namespace LockActors;

/// <summary>The name of a lock. Two callers that use the same key compete for the same lock.</summary>
/// <remarks>Keys are compared ordinally, letter by letter. A key is 1 to <see cref="MaxLength"/> UTF-16 code units
/// long, well-formed Unicode, without control characters and without characters that are not seen (marks of direction,
/// joiners, separators of lines), and not white space alone.</remarks>
[JsonConverter(typeof(LockKeyConverter))]
[DataContract]
public readonly record struct LockKey : IComparable<LockKey>
{
    /// <summary>The longest key, in UTF-16 code units: 512.</summary>
    public const int MaxLength = 512;

    // A key passes some twenty tables on its way, the last of them when its text has left the processor's cache.
    private readonly int _hash;
    private readonly string? _value;

    private LockKey(string value)
    {
        _hash = value.GetHashCode(StringComparison.Ordinal);
        _value = value;
    }

    /// <summary>No client takes this lock; health checks look at it.</summary>
    internal static LockKey HealthProbe => new("lockactors/health");

    /// <summary>The key's text; empty for the default value, which no service accepts.</summary>
    [DataMember]
    public string Value
    {
        get => _value ?? "";

        // For Newtonsoft.Json, which Orleans' grain storage uses by default.
        private init => this = string.IsNullOrEmpty(value) ? default : Parse(value);
    }

    /// <summary>Makes a key of a text.</summary>
    /// <param name="value">The text, 1 to <see cref="MaxLength"/> code units.</param>
    /// <exception cref="ArgumentException">The text is not a key; the message names the limit.</exception>
    public static LockKey Parse(string? value) =>
        TryParse(value, out var key, out var error) ? key : throw new ArgumentException(error, nameof(value));

    /// <summary>Makes a key of a text, or says why it is none.</summary>
    /// <param name="value">The text to read.</param>
    /// <param name="key">The key, when the answer is true.</param>
    /// <param name="error">What is wrong with the text, with the limit, when the answer is false.</param>
    public static bool TryParse(string? value, out LockKey key, [NotNullWhen(false)] out string? error)
    {
        error = TextValidation.Explain("key", value, MaxLength);
        key = error is null ? new LockKey(value!) : default;
        return error is null;
    }

    /// <summary>Makes a key of any text, for names that another library or a user chose. A text that is a key stays as
    /// it is. Of another one (empty, too long, with characters that are not seen) the key has the readable beginning
    /// and a hash of the whole; different texts have different keys.</summary>
    /// <param name="name">The text, of any length.</param>
    /// <exception cref="ArgumentNullException">The name is null.</exception>
    public static LockKey FromName(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return new(HashedName.IsOne(name) || TextValidation.Explain("key", name, MaxLength) is not null
            ? HashedName.Of(name)
            : name);
    }

    /// <summary>Makes a key of a text; the same as <see cref="Parse"/>.</summary>
    /// <param name="value">The text, 1 to <see cref="MaxLength"/> code units.</param>
    public static implicit operator LockKey(string value) => Parse(value);

    /// <inheritdoc/>
    public int CompareTo(LockKey other) => string.CompareOrdinal(Value, other.Value);

    /// <inheritdoc/>
    public override int GetHashCode() => _hash;

    /// <inheritdoc/>
    public override string ToString() => Value;
}
