namespace LockActors.Grains;

/// <summary>Decides whether a silo is cut off from a lease store that another silo reaches. It never makes a survey
/// wait, and reads the store only after one of the silo's store calls has failed.</summary>
internal sealed class StoreReachProbe(SiloAddress silo, IPeerPings peers, TimeProvider time)
{
    /// <summary>How long a result counts. After a longer time without surveys, the last result says nothing about the
    /// present.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromSeconds(5);

    private Task _check = Task.CompletedTask;
    private TimeSpan _askedAt = time.Monotonic();
    private volatile bool _isCutOff;
    private volatile bool _isOutdated;

    /// <summary>Starts a check unless one is running.</summary>
    /// <param name="answering">The silos on the store that answer.</param>
    /// <returns>The result of the last check.</returns>
    public bool Check(SiloAddress[] answering)
    {
        var now = time.Monotonic();
        _isOutdated |= now > _askedAt + Memory;
        _askedAt = now;
        if (_check.IsCompleted)
        {
            _check = CheckAsync(answering.Shuffle().First(other => !other.Equals(silo))).Observed();
        }

        return _isCutOff && !_isOutdated;
    }

    /// <summary>Compares whether the silo and another one reach the store. The silo must fail before and after another
    /// one succeeds, or the store may just have returned. A call without an answer changes nothing.</summary>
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
        _isOutdated = false;
    }
}
