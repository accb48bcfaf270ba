namespace LockActors.Grains;

/// <summary>Decides whether a silo is cut off from a lease store that another silo reaches. It never makes a survey
/// wait, and reads the store only after one of the silo's store calls has failed.</summary>
internal sealed class StoreReachProbe(SiloAddress silo, IPeerPings peers)
{
    private Task _check = Task.CompletedTask;
    private volatile bool _isCutOff;

    /// <summary>Starts a check unless one is running.</summary>
    /// <param name="answering">The silos on the store that answer.</param>
    /// <returns>The result of the last check.</returns>
    public bool Check(SiloAddress[] answering)
    {
        if (_check.IsCompleted)
        {
            _check = CheckAsync(answering.Shuffle().First(other => !other.Equals(silo))).Observed();
        }

        return _isCutOff;
    }

    /// <summary>The silo must fail before and after another one succeeds, or the store may just have returned. A
    /// call without an answer changes nothing.</summary>
    private async Task CheckAsync(SiloAddress witness)
    {
        var isCutOff = !await peers.ReachesStoreAsync(silo, mustRead: false).ConfigureAwait(false)
            && await peers.ReachesStoreAsync(witness, mustRead: true).ConfigureAwait(false)
            && (_isCutOff || !await peers.ReachesStoreAsync(silo, mustRead: false).ConfigureAwait(false));
        if (_isCutOff || isCutOff)
        {
            // The silo must not report the expiry of leases that standbys renew, and must read them again later.
            _ = peers.PingAsync(silo, wasSilent: true).Observed();
        }

        _isCutOff = isCutOff;
    }
}
