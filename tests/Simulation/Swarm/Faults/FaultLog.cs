using LockActors.Engine;

namespace LockActors.Simulation.Swarm;

/// <summary>The faults that a run has injected.</summary>
internal sealed class FaultLog(Simulator simulator)
{
    private readonly List<Fault> _faults = [];

    public bool IsEmpty => _faults.Count == 0;

    /// <summary>When the last fault ends.</summary>
    public TimeSpan EndsAt { get; private set; }

    /// <summary>Records a fault that begins now.</summary>
    public void Add(Switch kind, TimeSpan duration, Node? victim = null, Node? peer = null)
    {
        _faults.Add(new(kind, simulator.Now, simulator.Now + duration, victim, peer));
        EndsAt = TimeMath.Later(EndsAt, simulator.Now + duration);
    }

    public List<Fault> During(TimeSpan from, TimeSpan until) =>
        _faults.FindAll(fault => fault.From <= until && from <= fault.Until);

    /// <summary>Finds when work that needs a quiet time is done at the latest, if each fault makes it begin again.
    /// </summary>
    /// <returns>The end of the first time of that length without a fault.</returns>
    public TimeSpan AfterQuietTime(TimeSpan from, TimeSpan length)
    {
        foreach (var fault in _faults)
        {
            from = fault.From <= from + length ? TimeMath.Later(from, fault.Until) : from;
        }

        return from + length;
    }
}
