namespace LockActors.Simulation.CatchingUp;

/// <summary>Draws the latencies and the faults of the links to the masters. Faults begin just before a call, where they
/// have an effect.</summary>
internal sealed class QuorumNetwork(Simulator simulator, bool hasFaults)
{
    private readonly double _cutOffs = hasFaults ? simulator.Random.NextDouble() * 0.7 : 0;
    private readonly double _stalls = hasFaults ? simulator.Random.NextDouble() * 0.3 : 0;
    private readonly double _slowCopies = hasFaults ? simulator.Random.NextDouble() * 0.5 : 0;

    public TimeSpan Latency() => simulator.Between(0.001, 0.004);

    /// <summary>May make a round miss masters, so that leases and their removals are on bare majorities. Some stalls
    /// last longer than the copier waits.</summary>
    public void OnRound(MasterLink[] links)
    {
        for (var minority = (links.Length - 1) / 2; minority > 0; minority--)
        {
            if (simulator.Chance(_cutOffs))
            {
                links[simulator.Random.Next(links.Length)].CutOff(simulator.Between(0, 1));
            }

            if (simulator.Chance(_stalls))
            {
                links[simulator.Random.Next(links.Length)].Stall(simulator.Between(0, simulator.Chance(0.3) ? 7 : 1));
            }
        }
    }

    /// <summary>May delay a copier's read or write of locks, so that clients act between its calls.</summary>
    public void OnCopierCall(MasterLink link)
    {
        if (simulator.Chance(_slowCopies))
        {
            link.Stall(simulator.Between(0, 1.9));
        }
    }
}
