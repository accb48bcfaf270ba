using System.Collections.Concurrent;

namespace LockActors.Redis;

/// <summary>The masters of a quorum, by their run ids. A Redis that is configured twice, under any names, gets one
/// vote, because with two it could form a majority that does not overlap another.</summary>
/// <param name="minimumAge">The uptime that a master needs before it votes; zero if all vote at once.</param>
/// <param name="maxTtl">Compares <c>MaxTtl</c> with that of other instances.</param>
internal sealed class QuorumMembers(TimeSpan minimumAge, MaxTtlRecord maxTtl, LineupRecorder lineups)
{
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<string, RedisMaster> _byRunId = new();

    public TimeSpan MinimumAge => minimumAge;

    public MaxTtlRecord MaxTtl => maxTtl;

    public LineupRecorder Lineups => lineups;

    /// <summary>Registers a master under its <see cref="VoterReport.Ids"/>.</summary>
    /// <returns>The master that registered any of them first.</returns>
    public RedisMaster Register(RedisMaster master, IReadOnlyList<string> ids)
    {
        lock (_gate)
        {
            var known = ids.Select(id => _byRunId.GetValueOrDefault(id));
            if (known.FirstOrDefault(other => other is not null && other != master) is { } first)
            {
                return first;
            }

            foreach (var id in ids)
            {
                _byRunId[id] = master;
            }

            return master;
        }
    }

    /// <summary>Unregisters a master, because its next connection may lead to another Redis.</summary>
    public void Forget(RedisMaster master)
    {
        foreach (var entry in _byRunId)
        {
            if (entry.Value == master)
            {
                _byRunId.TryRemove(entry);
            }
        }
    }
}
