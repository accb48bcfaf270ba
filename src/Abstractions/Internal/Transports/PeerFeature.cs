namespace LockActors;

/// <summary>Something that the other side has since a later release. One without it is asked again after a minute,
/// for it may have been replaced.</summary>
internal sealed class PeerFeature(TimeProvider time)
{
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMinutes(1);

    private long _missingUntil = long.MinValue;

    /// <summary>Whether to ask for it.</summary>
    public bool MayBeThere => time.Monotonic().Ticks >= Volatile.Read(ref _missingUntil);

    /// <summary>The other side does not know it.</summary>
    public void IsMissing() => Volatile.Write(ref _missingUntil, (time.Monotonic() + AskAgainAfter).Ticks);
}
