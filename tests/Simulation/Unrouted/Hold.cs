using LockActors.Client;

namespace LockActors.Simulation.Unrouted;

/// <summary>A handle that a caller has received. All times are true times.</summary>
internal sealed class Hold(Caller caller, ILockHandle handle, AcquireOptions options, TimeSpan askedAt)
{
    public Caller Caller => caller;

    public ILockHandle Handle => handle;

    public ReentrancyScope Scope => options.ReentrancyScope;

    public int Permits => options.Permits;

    public TimeSpan AskedAt => askedAt;

    /// <summary>The end of the validity that the handle has last reported.</summary>
    public TimeSpan ValidUntil { get; set; }

    /// <summary>Whether its caller has begun to release it.</summary>
    public bool IsReleased { get; set; }

    public bool IsValid => !IsReleased && handle.IsHeld;

    public bool SharesScopeWith(Hold other) => !Scope.IsNone && Scope == other.Scope;

    public override string ToString() =>
        $"{caller} ({handle.Mode}{(Scope.IsNone ? "" : " in a scope")}, token {handle.Token.Value})";
}
