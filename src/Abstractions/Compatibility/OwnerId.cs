using System.Diagnostics.CodeAnalysis;

namespace LockActors;

/// <summary>The former type of holders' names. It makes no lock re-entrant: <see cref="ReentrancyScope"/>
/// does.</summary>
/// <remarks>The text is a <see cref="HolderName"/>'s.</remarks>
[Obsolete("Use HolderName, and ReentrancyScope where the same owner takes a lock again.")]
public readonly record struct OwnerId
{
    /// <summary>The longest name, in UTF-16 code units: 128.</summary>
    public const int MaxLength = HolderName.MaxLength;

    private readonly HolderName _name;

    private OwnerId(HolderName name) => _name = name;

    /// <summary>The name's text; empty for the default value.</summary>
    public string Value => _name.Value;

    /// <summary>Whether there is no name.</summary>
    public bool IsNone => _name.IsNone;

    /// <summary>Makes a name of a text.</summary>
    /// <param name="value">The text, 1 to <see cref="MaxLength"/> code units.</param>
    /// <exception cref="ArgumentException">The text is not a name; the message names the limit.</exception>
    public static OwnerId Parse(string? value) => new(HolderName.Parse(value));

    /// <summary>Makes a name of a text, or says why it is none.</summary>
    /// <param name="value">The text to read.</param>
    /// <param name="owner">The name, when the answer is true.</param>
    /// <param name="error">What is wrong with the text, with the limit, when the answer is false.</param>
    public static bool TryParse(string? value, out OwnerId owner, [NotNullWhen(false)] out string? error)
    {
        var read = HolderName.TryParse(value, out var name, out error);
        owner = new OwnerId(name);
        return read;
    }

    /// <summary>The name.</summary>
    /// <param name="owner">The name in its former type.</param>
    public static implicit operator HolderName(OwnerId owner) => owner._name;

    /// <summary>The name in its former type.</summary>
    /// <param name="name">The name.</param>
    public static implicit operator OwnerId(HolderName name) => new(name);

    /// <inheritdoc/>
    public override string ToString() => Value;
}
