namespace LockActors.Grains;

/// <summary>Decides whether a silo is cut off from a lease store that another silo reaches. It never makes a survey
/// wait, and reads the store only after one of the silo's store calls has failed.</summary>
internal sealed class StoreReachProbe(SiloAddress silo, IPeerPings peers, TimeProvider time)
{
    /// <summary>A read that takes longer counts as failed, so a store that is slow for all silos cuts none off.
    /// </summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(400);

    private Task _check = Task.CompletedTask;
    private volatile bool _isCutOff;

    /// <summary>Starts a check unless one is running.</summary>
    /// <param name="answering">The silos on the store that answer.</param>
    /// <returns>The result of the last check.</returns>
    public bool Check(SiloAddress[] answering)
    {
        if (_check.IsCompleted)
        {
            _check = CheckAsync([.. answering.Where(other => !other.Equals(silo))]).Observed();
        }

        return _isCutOff;
    }

    /// <summary>The silo must fail before and after another one succeeds, or the store may just have returned.
    /// </summary>
    private async Task CheckAsync(SiloAddress[] others)
    {
        var isCutOff = !await ReachesAsync(silo, mustRead: false).ConfigureAwait(false)
            && await ReachesAsync(others[Random.Shared.Next(others.Length)], mustRead: true).ConfigureAwait(false)
            && (_isCutOff || !await ReachesAsync(silo, mustRead: false).ConfigureAwait(false));
        if (_isCutOff && !isCutOff)
        {
            _ = peers.PingAsync(silo, wasSilent: true).Observed();
        }

        _isCutOff = isCutOff;
    }

    private async Task<bool> ReachesAsync(SiloAddress reader, bool mustRead)
    {
        var answer = peers.ReachesStoreAsync(reader, mustRead).Observed();
        await ((Task)answer).WaitAsync(Patience, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return answer.IsCompletedSuccessfully && await answer.ConfigureAwait(false);
    }
}
