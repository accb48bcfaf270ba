namespace LockActors.Client.Orleans;

/// <summary>When a silo that has not answered a monitoring call is reported as unreachable.</summary>
/// <param name="Silence">For how long it may miss its pings.</param>
/// <param name="Timeout">How long the call may take otherwise.</param>
internal sealed record SiloPatience(TimeSpan Silence, TimeSpan Timeout)
{
    /// <summary>The short timeouts, for health checks, which have little time, and for silos that are not pinged.
    /// </summary>
    public static readonly SiloPatience Brief = new(TimeSpan.Zero, TimeSpan.FromSeconds(2));

    /// <summary>The long timeouts, for operators. A busy silo takes seconds to compile its first answer, and may miss a
    /// ping meanwhile.</summary>
    public static readonly SiloPatience Full = new(TimeSpan.FromSeconds(1.5), TimeSpan.FromSeconds(10));
}
