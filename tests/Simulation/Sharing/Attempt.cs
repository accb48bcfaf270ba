using LockActors.Client;

namespace LockActors.Simulation.Sharing;

/// <summary>One acquire, and the hold that may follow it, in true time.</summary>
internal sealed class Attempt(Node process, LockMode mode, TimeSpan ttl, TimeSpan asked)
{
    private static readonly TimeSpan NotYet = TimeSpan.FromDays(1);

    public Node Process => process;

    public LockMode Mode => mode;

    public TimeSpan Ttl => ttl;

    public TimeSpan Asked => asked;

    /// <summary>The limit of a semaphore; otherwise 0.</summary>
    public int Limit { get; init; }

    public bool Waits { get; set; }

    public TimeSpan Answered { get; set; } = NotYet;

    public ILockHandle? Handle { get; set; }

    public bool IsRefused { get; set; }

    /// <summary>The last moment at which the holder could rely on the lock.</summary>
    public TimeSpan HeldUntil { get; set; }

    /// <summary>The position of its grant among all grants and releases, several of which can have the same time.
    /// </summary>
    public int GrantOrder { get; set; }

    /// <summary>The position of its release in the same order.</summary>
    public int ReleaseOrder { get; set; } = int.MaxValue;

    /// <summary>When its last call completed, or its process was killed.</summary>
    public TimeSpan Ended { get; set; } = NotYet;

    public override string ToString() => $"{process} {mode} (TTL {ttl.TotalSeconds}, asked {asked.TotalSeconds:0.000})"
        + (Limit > 0 ? $" of {Limit}" : "");
}
