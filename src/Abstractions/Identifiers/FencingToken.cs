using System.Globalization;
using System.Text.Json.Serialization;

namespace LockActors;

/// <summary>A number that increases with every grant of a key. A resource that rejects writes with a smaller fencing
/// token than it has already seen is safe from a stale holder that lost its lock without noticing.</summary>
/// <remarks>Tokens are <c>max(last + 1, microseconds since 1970)</c>. For one key they never repeat or decrease, even
/// if every store is lost, as long as clocks do not step back. They stay below 2^53 until the year 2255, so they fit in
/// a JSON number; a key whose tokens reach that limit can no longer be granted. Source: M. Kleppmann, "How to do
/// distributed locking" (2016); the sequencers of Chubby (Burrows, OSDI 2006).</remarks>
/// <param name="Value">The number; 0 means no token.</param>
[JsonConverter(typeof(FencingTokenConverter))]
public readonly record struct FencingToken(long Value) : IComparable<FencingToken>
{
    /// <summary>The maximum fencing token: 2^53 - 1, the largest integer that JSON numbers and Redis scripts represent
    /// exactly.</summary>
    public const long Highest = (1L << 53) - 1;

    /// <inheritdoc/>
    public int CompareTo(FencingToken other) => Value.CompareTo(other.Value);

    /// <summary>Whether the left token was granted before the right one.</summary>
    public static bool operator <(FencingToken left, FencingToken right) => left.Value < right.Value;

    /// <summary>Whether the left token was granted after the right one.</summary>
    public static bool operator >(FencingToken left, FencingToken right) => left.Value > right.Value;

    /// <summary>Whether the left token was not granted after the right one.</summary>
    public static bool operator <=(FencingToken left, FencingToken right) => left.Value <= right.Value;

    /// <summary>Whether the left token was not granted before the right one.</summary>
    public static bool operator >=(FencingToken left, FencingToken right) => left.Value >= right.Value;

    /// <summary>Converts the output of <see cref="ToString"/> back to a fencing token. Newtonsoft.Json, which Orleans'
    /// grain storage uses by default, calls it to read the keys of a dictionary.</summary>
    /// <param name="text">A decimal number.</param>
    /// <exception cref="FormatException">The text is not a whole number.</exception>
    /// <exception cref="OverflowException">The number does not fit into 64 bits.</exception>
    public static explicit operator FencingToken(string text) => new(long.Parse(text, CultureInfo.InvariantCulture));

    /// <summary>Formats the fencing token as a decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
