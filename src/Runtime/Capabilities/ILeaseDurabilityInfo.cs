namespace LockActors;

/// <summary>A lock service that reports whether its leases survive the end of this process, and since when its store
/// has lost none.</summary>
internal interface ILeaseDurabilityInfo
{
    /// <summary>False if leases are, or may be, stored only in the memory of this process.</summary>
    bool LeasesOutliveProcess { get; }

    /// <summary>Reads for how long the lease store has certainly kept its data; zero if the service does not say.
    /// </summary>
    /// <exception cref="LockUnavailableException">The service did not answer.</exception>
    ValueTask<TimeSpan> ReadStoreAgeAsync(CancellationToken cancellationToken);
}
