namespace LockActors.Actors;

/// <summary>A possible loss of leases on one server of a store, and the extensions of the grace period that it has
/// started. Thread-safe.</summary>
internal sealed class DataLoss
{
    private readonly Lock _gate = new();
    private volatile GraceExtension[] _extensions = [];

    /// <summary>Identifies the server that has lost data. It is the same in every process.</summary>
    public required string ServerId { get; init; }

    /// <summary>How long before its detection by this process the grace period began.</summary>
    public required TimeSpan Age { get; init; }

    /// <summary>The configured length of the grace period.</summary>
    public required TimeSpan GracePeriod { get; init; }

    /// <summary>Whether this process knew no earlier server, and was the first to use this one. The server may then be
    /// a new installation that has lost nothing.</summary>
    public bool IsFirstContact { get; init; }

    /// <summary>Whether the same server or its successor has lost data again, which has its own grace period.</summary>
    public bool IsSuperseded
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>For how long this process must write no new lease, whatever is left of the configured length.</summary>
    public TimeSpan BlockedFor => _extensions is [_, ..] all ? all.Max(static one => one.BlockedFor) : default;

    /// <summary>For how long all other processes must be told to write no new lease.</summary>
    public TimeSpan AnnouncedFor => _extensions is [_, ..] all ? all.Max(static one => one.AnnouncedFor) : default;

    /// <summary>For how long they must do so even if this process stops.</summary>
    public TimeSpan CertainFor => IsAbandoned ? AnnouncedFor
        : _extensions is [_, ..] all ? all.Max(static one => one.CertainFor)
        : default;

    /// <summary>Whether this process is about to stop, and can no longer find out that an extension may end early.
    /// </summary>
    public bool IsAbandoned
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Keeps this process from writing new leases to the server until the result is disposed of.</summary>
    /// <param name="time">The clock of <see cref="GraceExtension.Announce"/>.</param>
    public GraceExtension Extend(TimeProvider time)
    {
        var extension = new GraceExtension(time, Remove);
        lock (_gate)
        {
            _extensions = [.. _extensions, extension];
        }

        return extension;
    }

    private void Remove(GraceExtension ended)
    {
        lock (_gate)
        {
            _extensions = Array.FindAll(_extensions, extension => extension != ended);
        }
    }
}
