using Orleans.Metadata;

namespace LockActors.Contracts;

/// <summary>Provides the monitoring data of one silo. The grain key is the silo's address in Orleans' format; use a
/// placement hint to activate the grain on that silo. Results use the JSON of the HTTP API
/// (<c>LockActors.Monitoring</c>), so that silos of different versions can read them.</summary>
/// <remarks>Every method returns null if the grain is not activated on the silo that its key names.</remarks>
[Alias("LockActors.ILockMonitorGrain")]
[DefaultGrainType(LockGrainTypes.Monitor)]
public interface ILockMonitorGrain : IGrainWithStringKey
{
    /// <summary>Returns the silo's statistics, as the JSON of a <c>LockOverview</c>.</summary>
    [Alias("Overview")]
    ValueTask<byte[]?> OverviewAsync();

    /// <summary>Returns the status of the silo and its lease store, as the JSON of a <c>LockCluster</c> with one
    /// member.</summary>
    /// <param name="withMasters">Whether to also probe the Redis masters of the lease store.</param>
    [Alias("Describe")]
    ValueTask<byte[]?> DescribeAsync(bool withMasters);

    /// <summary>Returns the silo's next lock events. The silo records events only while this is called at least once a
    /// minute.</summary>
    /// <param name="after">The sequence number of the last event read; null for new events only.</param>
    [Alias("Events")]
    ValueTask<SiloEvents?> EventsAsync(long? after);
}
