using LockActors.Redis;
using LockActors.TestKit;

namespace LockActors.Simulation.Restoring;

/// <summary>One Redis without persistence, with the marker and the extension key of <c>probe-server.lua</c>.</summary>
internal sealed class ModelRedis(Simulator simulator)
{
    private readonly Dictionary<LockKey, SimLeaseStore> _keys = [];
    private TimeSpan _since;
    private TimeSpan _extendedUntil;
    private int _lastProlongedLoss;

    public bool IsDown { get; set; }

    public int Losses { get; private set; }

    public int ProlongedLosses { get; private set; }

    /// <summary>Null until the first probe after a loss.</summary>
    public string? Marker { get; private set; }

    public SimLeaseStore this[LockKey key] => _keys.TryGetValue(key, out var leases) ? leases : _keys[key] = new();

    public void RestartEmpty()
    {
        _keys.Clear();
        _extendedUntil = default;
        Marker = null;
        IsDown = false;
        Losses++;
    }

    /// <param name="limit">The total length to which the caller extends the grace period.</param>
    /// <param name="certainFor">For how long it must last in any case.</param>
    public RestartProbeResult Probe(TimeSpan limit, TimeSpan certainFor)
    {
        var now = simulator.Now;
        if (Marker is null)
        {
            _since = now;
            Marker = $"run{Losses} {now.Ticks}";
        }

        var wanted = new[] { now + GracePeriodExtender.Step, _since + limit }.Min();
        wanted = new[] { wanted, now + certainFor }.Max();
        if (wanted > now && wanted > _extendedUntil)
        {
            _extendedUntil = wanted;
            ProlongedLosses += _lastProlongedLoss == Losses ? 0 : 1;
            _lastProlongedLoss = Losses;
        }

        return new(Marker, now - _since, Uptime: null, ShowsFailovers: true)
        {
            ExtendedFor = new(Math.Clamp((_extendedUntil - now).Ticks, 0, GracePeriodExtender.Step.Ticks)),
        };
    }
}
