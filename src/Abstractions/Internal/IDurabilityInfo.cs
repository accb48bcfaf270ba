namespace LockActors;

/// <summary>A lock service that can tell whether its leases end with this process.</summary>
internal interface IDurabilityInfo
{
    /// <summary>False if leases are in the memory of this process, or may be.</summary>
    bool LeasesOutliveProcess { get; }
}
