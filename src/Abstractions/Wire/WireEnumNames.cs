namespace LockActors.Wire;

/// <summary>Maps enums to their camel-case names in the HTTP API. An unknown name maps to the least specific value, so
/// that a client can talk to a newer server.</summary>
internal static class WireEnumNames
{
    public static string? Of(EndReason reason) => reason switch
    {
        EndReason.None => null,
        EndReason.Released => "released",
        EndReason.Expired => "expired",
        EndReason.Revoked => "revoked",
        EndReason.Cancelled => "cancelled",
        EndReason.TimedOut => "timedOut",
        EndReason.Dropped => "dropped",
        EndReason.Lost => "lost",
        _ => null,
    };

    public static EndReason ReasonOf(string? name) => name switch
    {
        "released" => EndReason.Released,
        "expired" => EndReason.Expired,
        "revoked" => EndReason.Revoked,
        "cancelled" => EndReason.Cancelled,
        "timedOut" => EndReason.TimedOut,
        "dropped" => EndReason.Dropped,
        "lost" => EndReason.Lost,
        _ => EndReason.None,
    };

    public static string Of(LockState state) => state switch
    {
        LockState.Free => "free",
        LockState.Held => "held",
        LockState.Granting => "granting",
        LockState.HeldOutside => "heldOutside",
        LockState.HeldOverlong => "heldOverlong",
        _ => "paused",
    };

    public static LockState StateOf(string name) => name switch
    {
        "free" => LockState.Free,
        "held" => LockState.Held,
        "granting" => LockState.Granting,
        "heldOutside" => LockState.HeldOutside,
        "heldOverlong" => LockState.HeldOverlong,
        _ => LockState.Paused,
    };

    /// <summary>The lock modes that a request may specify.</summary>
    public const string Modes = "exclusive, shared, upgradeable, semaphore";

    // A new mode must be added here and in LockLimits.
    public static string Of(LockMode mode) => mode switch
    {
        LockMode.Exclusive => "exclusive",
        LockMode.Shared => "shared",
        LockMode.Upgradeable => "upgradeable",
        LockMode.Semaphore => "semaphore",
        _ => mode.ToString(),
    };

    /// <summary>Returns the name of a mode, or null for exclusive, which is the default and is omitted.</summary>
    public static string? UnlessExclusive(LockMode mode) => mode == LockMode.Exclusive ? null : Of(mode);

    public static bool TryMode(string? name, out LockMode mode)
    {
        mode = name switch
        {
            "shared" => LockMode.Shared,
            "upgradeable" => LockMode.Upgradeable,
            "semaphore" => LockMode.Semaphore,
            _ => LockMode.Exclusive,
        };
        return name is null or "exclusive" || mode != LockMode.Exclusive;
    }
}
