namespace LockActors.Actors;

/// <summary>Reports each data loss of a store before it accepts a new lease, so that a silo can extend the grace
/// period. A store without a grace period lacks this capability.</summary>
internal interface IDetectsDataLoss
{
    /// <summary>Raised for each loss. A new handler is also called for the last loss of each server. Handlers must not
    /// block.</summary>
    event Action<DataLoss>? DataLost;

    /// <summary>Probes the server of a key, so that any earlier loss has been reported when the task completes.
    /// Completes in bounded time.</summary>
    /// <returns>False if the server did not answer.</returns>
    ValueTask<bool> ProbeAsync(LockKey key);

    /// <summary>Probes all servers in the same way, and announces the extensions of their grace periods.</summary>
    /// <param name="serverId">See <see cref="DataLoss.ServerId"/>.</param>
    /// <returns>False if this process does not reach that server.</returns>
    ValueTask<bool> ReachesAsync(string serverId);
}
