namespace LockActors.Models.CatchUp;

/// <summary>The content of the lock key on one master.</summary>
/// <param name="Left">The ticks until it expires.</param>
/// <param name="Version">The version of its holder journal.</param>
internal readonly record struct Entry(Value Value, byte Left, byte Version)
{
    /// <summary>The TTL of every lease in ticks, which is also <c>MaxTtl</c>.</summary>
    public const byte Ttl = 2;

    public bool IsEmpty => Value == Value.None;

    public bool HasIdentityOf(Value value) => Value.Identity().Contains(value);

    /// <summary>Takes the longer time and the higher journal version.</summary>
    public Entry RaisedTo(Entry other) => new(Value, Math.Max(Left, other.Left), Math.Max(Version, other.Version));

    public Entry Tick() => Left > 1 ? this with { Left = (byte)(Left - 1) } : default;
}
