namespace LockActors;

/// <summary>A name in a log. A line for people shows it as <see cref="DisplayText.Name"/> does; what reads the value
/// itself, as the audit file and structured logs do, gets it as it is.</summary>
internal readonly record struct LoggedName(string Value) : IFormattable
{
    public static implicit operator LoggedName(LockKey key) => new(key.Value);

    public static implicit operator LoggedName(string name) => new(name);

    public override string ToString() => Value;

    public string ToString(string? format, IFormatProvider? formatProvider) => DisplayText.Name(Value);
}
