using LockActors.Engine;

namespace LockActors.Simulation.Swarm;

/// <summary>The faults that keep calls from one server of the store.</summary>
internal sealed class ServerAccess(Simulator simulator)
{
    private readonly Dictionary<Node, TimeSpan> _cutUntil = [];

    public bool IsDown { get; set; }

    /// <summary>Until when the server leaves its calls waiting.</summary>
    public TimeSpan StallsUntil { get; set; }

    public bool IsOpenTo(Node process) => !IsDown && simulator.Now >= _cutUntil.GetValueOrDefault(process);

    public void Cut(Node process, TimeSpan duration) =>
        _cutUntil[process] = TimeMath.Later(_cutUntil.GetValueOrDefault(process), simulator.Now + duration);
}
