namespace LockActors.Engine;

/// <summary>The grant that a confirmation is for. The lease id is enough to identify a grant, except in a re-entrancy
/// scope, whose holds share that id.</summary>
/// <param name="Hold">The request whose hold is confirmed. Null confirms all holds. The default id confirms none, and
/// only makes the grain claim the lease.</param>
internal readonly record struct Confirmation(RequestId? Hold)
{
    /// <summary>Whether a standby has sent it to return the key to its grain. Any other comes from a holder.</summary>
    public bool IsHandBack => Hold is { IsNone: true };
}
