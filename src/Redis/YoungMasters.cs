namespace LockActors.Redis;

/// <summary>When a recently restarted Redlock master votes again. For a single Redis, <see cref="Allow"/> turns the
/// grace period off.</summary>
public enum YoungMasters
{
    /// <summary>A master does not vote until its uptime reaches the longest TTL, because it may have lost valid leases.
    /// It votes earlier if <c>lockctl init</c> has declared its quorum new, or another process has made it
    /// <see cref="CatchUp"/>. This is the default.</summary>
    Exclude = 0,

    /// <summary>A master votes at once. That is safe only if it writes every change to disk before it replies
    /// (<c>appendfsync always</c>), or if it was started empty together with the service.</summary>
    Allow = 1,

    /// <summary>Like <see cref="Exclude"/>, but one process copies the leases and fencing counters of the other masters
    /// to a restarted one, which then votes within seconds. It needs a key prefix and the <c>SCAN</c> command.
    /// Third-party clients on the same keys, and LockActors processes that do not know this value, must not take more
    /// than 4 s to collect their votes.</summary>
    CatchUp = 2,
}
