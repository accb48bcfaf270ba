namespace LockActors.Actors;

/// <summary>An extension of the grace period after a <see cref="DataLoss"/>. It applies to this process until it is
/// disposed of, and to all others once it is announced. An announcement cannot be taken back at once, so it waits until
/// the extension is known to be needed.</summary>
internal sealed class GraceExtension(TimeProvider time, Action<GraceExtension> onDisposed) : IDisposable
{
    /// <summary>How long a caller waits before it asks again while the end is unknown.</summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(100);

    private long _announcedUntil = time.Monotonic().Ticks;

    /// <summary>The remaining time as far as it is known, which is always more than zero.</summary>
    public TimeSpan BlockedFor => Engine.TimeMath.Later(AnnouncedFor, RetryAfter);

    /// <summary>The remaining time of the announcement; zero without one.</summary>
    public TimeSpan AnnouncedFor => new(Math.Max(0, Volatile.Read(ref _announcedUntil) - time.Monotonic().Ticks));

    /// <summary>Makes the store's probes tell all other processes of the extension.</summary>
    /// <param name="end">The latest end of the extension, on the monotonic clock.</param>
    public void AnnounceUntil(TimeSpan end) => Volatile.Write(ref _announcedUntil, end.Ticks);

    public void Dispose() => onDisposed(this);
}
