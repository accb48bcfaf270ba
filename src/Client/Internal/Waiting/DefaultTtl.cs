namespace LockActors.Client;

/// <summary>The TTL of a client's acquires that set none: 30 s, or the nearest that the service allows. A remote
/// service reveals its limits by rejecting a request.</summary>
internal sealed class DefaultTtl(ILockService service)
{
    private long _ticks = Math.Min(
        LockRequest.DefaultTtl.Ticks,
        service.Find<IStoreBackedLockService>()?.LongestDefaultTtl.Ticks ?? long.MaxValue);

    public TimeSpan Value => new(Volatile.Read(ref _ticks));

    /// <summary>Returns the options with which to request a lease.</summary>
    public AcquireOptions ApplyTo(AcquireOptions options) =>
        options.GivenTtl is null && Value is var ttl && ttl != LockRequest.DefaultTtl
            ? options with { GivenTtl = ttl }
            : options;

    /// <summary>Learns from the rejection of a request, and returns whether another TTL may succeed.</summary>
    /// <param name="rejected">The default that the request had.</param>
    public bool TryFit(LimitViolation? violation, TimeSpan rejected)
    {
        if (TtlRejection.NearestAllowed(violation, rejected) is not { } nearest)
        {
            return false;
        }

        Volatile.Write(ref _ticks, nearest.Ticks);
        return true;
    }
}
