namespace LockActors;

/// <summary>A name passed to a logger. Formatted messages escape it with <see cref="DisplayText.Name"/>; the audit file
/// and structured logs get the raw value.</summary>
internal readonly record struct LoggedName(string Value) : IFormattable
{
    public static implicit operator LoggedName(LockKey key) => new(key.Value);

    public static implicit operator LoggedName(string name) => new(name);

    public override string ToString() => Value;

    public string ToString(string? format, IFormatProvider? formatProvider) => DisplayText.Name(Value);
}
