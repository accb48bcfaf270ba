using System.Collections.Concurrent;

namespace LockActors.Grains;

/// <summary>Tells the other silos of this silo's long leases, so that they know how long to wait if it fails.</summary>
internal sealed class LeaseAnnouncer(LeaseHorizon horizon, IRestorePeers peers, TimeProvider time)
{
    /// <summary>The silos that have the latest report, or are being sent it. A new bound replaces the set.</summary>
    private volatile ConcurrentDictionary<SiloAddress, bool> _told = new();

    /// <summary>The silos with a call in flight, which limits the calls to a silent silo.</summary>
    private readonly ConcurrentDictionary<SiloAddress, bool> _busy = new();

    /// <summary>Notes that the other silos have an outdated <see cref="LongLeaseBound"/>.</summary>
    public void OnBoundChanged() => _told = new();

    /// <summary>Sends a report to each silo that lacks it, such as one that has joined or did not answer.</summary>
    public void Announce()
    {
        if (horizon.LongLeases.Highest <= time.Monotonic())
        {
            return;
        }

        foreach (var peer in peers.All.Where(static peer => peer.IsCallable))
        {
            if (!_told.ContainsKey(peer.Address) && _busy.TryAdd(peer.Address, true))
            {
                _ = TellAsync(peer.Address).Observed();
            }
        }
    }

    /// <summary>Sends the last report of a silo that is stopping.</summary>
    public Task AnnounceStopAsync(bool hasHandedOverAll)
    {
        var report = horizon.CreateReport(peers.Self) with { HasHandedOverAll = hasHandedOverAll };
        return Task.WhenAll(peers.All.Where(static peer => peer.IsCallable)
            .Select(peer => peers.SendReportAsync(peer.Address, report)));
    }

    private async Task TellAsync(SiloAddress silo)
    {
        try
        {
            for (var told = _told; !told.ContainsKey(silo); told = _told)
            {
                await peers.SendReportAsync(silo, horizon.CreateReport(peers.Self)).ConfigureAwait(false);
                told[silo] = true;
            }
        }
        finally
        {
            _busy.TryRemove(silo, out _);
        }
    }
}
