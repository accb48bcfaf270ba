using System.Globalization;
using LockActors.Engine;
using LockActors.Grains;
using LockActors.TestKit;

namespace LockActors.Simulation.Swarm;

/// <summary>The rows of a grain storage, whose versions are numbers as in PostgreSQL.</summary>
internal sealed class RowTable(World world)
{
    /// <summary>Each row, with the true time of its write.</summary>
    private readonly Dictionary<GrainId, CachedRow> _rows = [];
    private CachedRow? _ofLock;
    private int _lastVersion;

    /// <summary>Raised with the lock's lease before and after each write of its row.</summary>
    public event Action<RestoredLease?, RestoredLease?>? Written;

    private TimeSpan Now => world.Simulator.Now;

    /// <summary>The lock's lease, with the time that it has left since its row was written.</summary>
    public RestoredLease? LeaseAt(TimeSpan now) => _ofLock?.ToLease(Some.Key, now);

    public CachedRow? Read(Node process, GrainId id)
    {
        var found = _rows.GetValueOrDefault(id);
        if (found is not null && found == _ofLock)
        {
            world.Trail?.Add($"    {Some.Key}: {process} loads {Describe()}");
        }

        return found;
    }

    /// <returns>The new version, or null if the row has another one than expected.</returns>
    public string? Write(Node process, GrainId id, LeaseRow row, string? expected)
    {
        var isAccepted = _rows.GetValueOrDefault(id)?.ETag == expected;
        if (isAccepted)
        {
            _rows[id] = new(row, (++_lastVersion).ToString(CultureInfo.InvariantCulture), Now);
        }

        if (row.Key == Some.Key.Value)
        {
            var before = LeaseAt(Now);
            _ofLock = _rows[id];
            Written?.Invoke(before, LeaseAt(Now));
            world.Trail?.Add($"    {Some.Key}: {process} {(isAccepted ? "writes" : "CONFLICTS with")} {Describe()}");
        }

        return isAccepted ? _rows[id].ETag : null;
    }

    /// <summary>An expired lease is shown too, because a silo that has not seen its row counts it as held.</summary>
    private string Describe() => $"version {_ofLock!.ETag} of {_ofLock.SeenAt.TotalSeconds:0.000}, "
        + $"counter {_ofLock.Fence.Value}: {world.Formatter.Format(LeaseAt(_ofLock.SeenAt))}";
}
