using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Sends a batch of renewals to the silo that serves its locks, which saves a message for each lease. That
/// silo forwards the renewals of grains that have migrated.</summary>
internal sealed class SiloRenewals(StandbyReferences references, TimeProvider time)
{
    /// <summary>Whether batches may be sent straight to a silo. That is suspended after a call filter has rejected such
    /// a batch.</summary>
    private readonly SuspendableFeature _directBatches = new(time);

    /// <inheritdoc cref="LockRouter.RenewManyAsync"/>
    public async Task<RenewResult[]> SendAsync(ILockRenewalGrain grain, RenewCall[] calls, SiloAddress? silo)
    {
        if (silo is null || !_directBatches.IsAvailable)
        {
            return await grain.RenewManyAsync(calls).ConfigureAwait(false);
        }

        try
        {
            // The renewal grain's number spreads the batches over gateways and activations.
            var key = $"{silo.ToParsableString()}/{grain.GetGrainId().Key}";
            var id = GrainId.Create(LockGrainTypes.SiloStandbyType, key);
            return await references.GetOn<ILockRenewalGrain>(silo, id).RenewManyAsync(calls).ConfigureAwait(false);
        }
        catch (Exception error) when (!GrainCallErrors.IsOutage(error))
        {
            _directBatches.Suspend();
            throw;
        }
    }
}
