using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>Finds the silos that are silent, or cut off from the lease store. It pings them only on request.</summary>
internal sealed class SiloHealth(IPeerPings peers, TimeProvider time)
{
    /// <summary>The pause between two checks, however many callers ask.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan MaxResultAge = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<SiloAddress, SilenceProbe> _probes = [];
    private readonly Dictionary<SiloAddress, StoppingSiloProbe> _stoppingProbes = [];
    private readonly Dictionary<SiloAddress, StoreReachProbe> _storeProbes = [];
    private Task<ClusterSurvey>? _check;
    private TimeSpan _checkedAt;
    private volatile SiloAddress[] _failing = [];

    /// <summary>The silos that the last check found silent or cut off.</summary>
    public SiloAddress[] Failing => _failing;

    /// <summary>The <see cref="Failing"/> silos, unless the last check is so old that they may have recovered.
    /// </summary>
    public SiloAddress[] RecentlyFailing => time.Monotonic() - _checkedAt < MaxResultAge ? _failing : [];

    public Task<ClusterSurvey> CheckAsync()
    {
        lock (_gate)
        {
            if (_check is null || (_check.IsCompleted && time.Monotonic() > _checkedAt + Interval))
            {
                _check = BackgroundWork.Detach(() => Task.Run(PingAllAsync)).Observed();
            }

            return _check;
        }
    }

    /// <summary>Gives each silo a probe, and removes those of the silos that have left.</summary>
    private static Dictionary<SiloAddress, T> Update<T>(
        Dictionary<SiloAddress, T> probes, IEnumerable<SiloAddress> silos, Func<SiloAddress, T> create)
    {
        var present = silos.ToList();
        probes.Keys.Except(present).ToList().ForEach(left => probes.Remove(left));
        present.Except(probes.Keys).ToList().ForEach(silo => probes.Add(silo, create(silo)));
        return probes;
    }

    private async Task<ClusterSurvey> PingAllAsync()
    {
        Update(_probes, peers.Members, silo => new(wasSilent => peers.PingAsync(silo, wasSilent), time));
        await Task.WhenAll(_probes.Values.Select(probe => probe.CheckAsync(() => peers.PingAsync(peers.Self))))
            .ConfigureAwait(false);

        _checkedAt = time.Monotonic();
        var stopping = Update(_stoppingProbes, peers.Stopping, silo => new(() => peers.PingAsync(silo), time));
        SiloAddress[] silent =
        [
            .. _probes.Where(static each => each.Value.IsSilent).Select(static each => each.Key)
                .Concat(stopping.Where(static each => each.Value.Check()).Select(static each => each.Key))
                .Union(peers.Crashed).Order(),
        ];
        var answering = peers.OnStore.Except(silent).ToArray();
        Update(_storeProbes, answering.Length > 1 ? answering : [], silo => new(silo, peers, time));
        SiloAddress[] cutOff =
            [.. _storeProbes.Where(each => each.Value.Check(answering)).Select(static each => each.Key).Order()];

        // If no silo reaches the store, no standby can help.
        cutOff = cutOff.Length < answering.Length ? cutOff : [];
        _failing = [.. silent, .. cutOff];
        return new() { Silent = silent, CutOff = cutOff };
    }
}
