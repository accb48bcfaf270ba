namespace LockActors;

/// <summary>A lock service that reports whether its leases survive the end of this process.</summary>
internal interface ILeaseDurabilityInfo
{
    /// <summary>False if leases are, or may be, stored only in the memory of this process.</summary>
    bool LeasesOutliveProcess { get; }
}
