namespace LockActors;

/// <summary>A feature or route of a remote peer, which is avoided for a minute after the peer has refused it. By then
/// the peer may have been upgraded, or have recovered.</summary>
internal sealed class SuspendableFeature(TimeProvider time)
{
    private static readonly TimeSpan Cooldown = TimeSpan.FromMinutes(1);

    private long _suspendedUntil = long.MinValue;

    /// <summary>Whether the feature is worth trying.</summary>
    public bool IsAvailable => time.Monotonic().Ticks >= Volatile.Read(ref _suspendedUntil);

    public void Suspend() => Volatile.Write(ref _suspendedUntil, (time.Monotonic() + Cooldown).Ticks);
}
