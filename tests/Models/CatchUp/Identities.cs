namespace LockActors.Models.CatchUp;

/// <summary>A set of lease identities. A lease keeps its identity when it is renamed or upgraded.</summary>
[Flags]
internal enum Identities : byte
{
    None = 0, X = 1, Y = 2, Placeholder = 4, Foreign = 8, All = X | Y | Placeholder | Foreign,
}

internal static class ValueExtensions
{
    public static Identities Identity(this Value value) => value switch
    {
        Value.X or Value.RenamedX => Identities.X,
        Value.Y => Identities.Y,
        Value.Placeholder => Identities.Placeholder,
        Value.Foreign => Identities.Foreign,
        _ => Identities.None,
    };

    public static bool Contains(this Identities set, Value value) => (set & value.Identity()) != 0;
}
