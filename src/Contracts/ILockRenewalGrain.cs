using Orleans.Metadata;

namespace LockActors.Contracts;

/// <summary>Renews many leases with one message. The grain runs on the silo that receives the message; any number works
/// as its key.</summary>
[Alias("LockActors.ILockRenewalGrain")]
[DefaultGrainType(LockGrainTypes.Renewal)]
public interface ILockRenewalGrain : IGrainWithIntegerKey
{
    /// <summary>Renews each lease through its lock grain.</summary>
    /// <param name="calls">The leases.</param>
    /// <returns>One result for each lease, in the same order. A renewal that takes longer than a twelfth of the
    /// shortest TTL returns <see cref="RenewOutcome.Unavailable"/>, so that it does not delay the other
    /// results.</returns>
    [Alias("RenewMany")]
    ValueTask<RenewResult[]> RenewManyAsync(RenewCall[] calls);
}
