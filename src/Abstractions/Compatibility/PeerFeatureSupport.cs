namespace LockActors;

/// <summary>Tracks whether the remote peer supports a feature that earlier releases lack. A peer without it is tried
/// again after a minute, because it may have been upgraded.</summary>
internal sealed class PeerFeatureSupport(TimeProvider time)
{
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMinutes(1);

    private long _missingUntil = long.MinValue;

    /// <summary>Whether the feature is worth trying.</summary>
    public bool MayBeThere => time.Monotonic().Ticks >= Volatile.Read(ref _missingUntil);

    /// <summary>Records that the peer does not support the feature.</summary>
    public void IsMissing() => Volatile.Write(ref _missingUntil, (time.Monotonic() + AskAgainAfter).Ticks);
}
