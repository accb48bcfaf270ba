namespace LockActors.Actors;

/// <summary>An extension of the grace period after a <see cref="DataLoss"/>. It applies to this process until it is
/// disposed of, and to all others once it is announced. An announcement cannot be taken back at once, so it waits until
/// the extension is known to be needed.</summary>
internal sealed class GraceExtension(TimeProvider time, Action<GraceExtension> onDisposed) : IDisposable
{
    /// <summary>How long a caller waits before it asks again while the end is unknown.</summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(100);

    private long _announcedUntil = time.Monotonic().Ticks;
    private long _certainUntil = time.Monotonic().Ticks;

    /// <summary>The remaining time as far as it is known, which is always more than zero.</summary>
    public TimeSpan BlockedFor => Engine.TimeMath.Later(AnnouncedFor, RetryAfter);

    /// <summary>The remaining time of the announcement; zero without one.</summary>
    public TimeSpan AnnouncedFor => LeftUntil(Volatile.Read(ref _announcedUntil));

    /// <summary>The part of that time which nothing can shorten. The store records it, so that it outlasts this
    /// process.</summary>
    public TimeSpan CertainFor => LeftUntil(Volatile.Read(ref _certainUntil));

    /// <summary>Makes the store's probes tell all other processes of the extension.</summary>
    /// <param name="atLeastUntil">The earliest end of the extension, on the monotonic clock.</param>
    /// <param name="atMostUntil">Its latest end.</param>
    public void Announce(TimeSpan atLeastUntil, TimeSpan atMostUntil)
    {
        Volatile.Write(ref _announcedUntil, atMostUntil.Ticks);
        Volatile.Write(ref _certainUntil, atLeastUntil.Ticks);
    }

    public void Dispose() => onDisposed(this);

    private TimeSpan LeftUntil(long end) => time.Monotonic().Ticks is var now && end > now ? new(end - now) : default;
}
