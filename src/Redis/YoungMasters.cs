namespace LockActors.Redis;

/// <summary>Whether a recently restarted Redlock master votes. For a single Redis, <see cref="Allow"/> turns the grace
/// period off.</summary>
public enum YoungMasters
{
    /// <summary>A master does not vote until its uptime reaches the longest TTL, because it may have lost valid leases.
    /// This is the default.</summary>
    Exclude = 0,

    /// <summary>A master votes at once. That is safe only if it writes every change to disk before it replies
    /// (<c>appendfsync always</c>), or if it was started empty together with the service.</summary>
    Allow = 1,
}
