using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace LockActors;

/// <summary>Obsolete. The former type of holder names; use <see cref="HolderName"/>. It does not make a lock
/// re-entrant: <see cref="ReentrancyScope"/> does.</summary>
/// <remarks>The same rules apply as for a <see cref="HolderName"/>.</remarks>
[Obsolete("Use HolderName, and ReentrancyScope where the same owner takes a lock again.")]
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct OwnerId
{
    /// <summary>The maximum length of a name, in UTF-16 code units: 128.</summary>
    public const int MaxLength = HolderName.MaxLength;

    private readonly HolderName _name;

    private OwnerId(HolderName name) => _name = name;

    /// <summary>The name as a string; empty for the default value.</summary>
    public string Value => _name.Value;

    /// <summary>Whether there is no name.</summary>
    public bool IsNone => _name.IsNone;

    /// <summary>Converts a string to an owner name.</summary>
    /// <param name="value">The text, 1 to <see cref="MaxLength"/> code units.</param>
    /// <exception cref="ArgumentException">The string is not a valid name; the message states the limit.</exception>
    public static OwnerId Parse(string? value) => new(HolderName.Parse(value));

    /// <summary>Tries to convert a string to an owner name.</summary>
    /// <param name="value">The string to parse.</param>
    /// <param name="owner">The name, if the method returns true.</param>
    /// <param name="error">Why the string is invalid, if the method returns false.</param>
    public static bool TryParse(string? value, out OwnerId owner, [NotNullWhen(false)] out string? error)
    {
        var read = HolderName.TryParse(value, out var name, out error);
        owner = new OwnerId(name);
        return read;
    }

    /// <summary>Converts an owner name to a <see cref="HolderName"/>.</summary>
    /// <param name="owner">The name in its former type.</param>
    public static implicit operator HolderName(OwnerId owner) => owner._name;

    /// <summary>Converts a <see cref="HolderName"/> to the obsolete type.</summary>
    /// <param name="name">The name.</param>
    public static implicit operator OwnerId(HolderName name) => new(name);

    /// <inheritdoc/>
    public override string ToString() => Value;
}
