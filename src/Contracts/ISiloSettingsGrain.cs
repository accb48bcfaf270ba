using Orleans.Metadata;

namespace LockActors.Contracts;

/// <summary>The settings of one silo. The grain's key is the silo's address; place it there with a placement hint.
/// </summary>
[Alias("LockActors.ISiloSettingsGrain")]
[DefaultGrainType(LockGrainTypes.Settings)]
internal interface ISiloSettingsGrain : IGrainWithStringKey
{
    /// <summary>Returns the settings that all silos must agree on, by name; null if the grain is not on the silo that
    /// it is named after.</summary>
    [Alias("Get")]
    ValueTask<Dictionary<string, string>?> GetAsync();

    /// <summary>Looks for a lease in the silo's store; null if the grain is not on its silo. A silo's settings show
    /// whether it has this method.</summary>
    [Alias("FindLease")]
    Task<LeaseSighting?> FindLeaseAsync(string key, Guid leaseId);
}
