namespace LockActors.Simulation.CatchingUp;

/// <summary>A command that a client sends to every master of the quorum.</summary>
/// <param name="Lease">The lease's id, which is the value of the lock's key.</param>
internal sealed record Command(CommandKind Kind, string Key, string Lease, long Token, TimeSpan Ttl)
{
    /// <summary>The value that a hand-off or a rename replaces, or null.</summary>
    public string? Replaces { get; init; }

    /// <summary>The version of a shared lease's holder journal; 0 for an exclusive lease.</summary>
    public long Version { get; init; }

    public bool IsRemoval => Kind is CommandKind.Remove or CommandKind.Revoke;

    public override string ToString() => $"{Kind} {Key} {LeaseNames.Short(Lease)} (token {Token})";
}

internal enum CommandKind { Place, Extend, Remove, Revoke }
