namespace LockActors.Simulation.Swarm;

/// <summary>One fault that a run has injected. All times are true times.</summary>
/// <param name="Victim">The process that it has struck; null for the store or for no process.</param>
/// <param name="Peer">The other end of a connection.</param>
internal sealed record Fault(Switch Kind, TimeSpan From, TimeSpan Until, Node? Victim, Node? Peer)
{
    public bool LosesData => Kind is Switch.DataLoss or Switch.Failovers;

    public bool IsOfStore => LosesData || Kind is Switch.StoreStalls or Switch.StoreTimeouts;

    /// <summary>Whether it has struck a single message or call.</summary>
    public bool IsOfMessage => Kind is Switch.LateMessages or Switch.LostMessages or Switch.RepeatedMessages
        or Switch.AnyActivation or Switch.SlowFilter;

    /// <summary>Whether an answer, or the call that would undo it, may never arrive.</summary>
    public bool LosesMessages => Kind is Switch.LostMessages or Switch.SiloKills or Switch.CallerKills
        or Switch.SiloCuts or Switch.CallerCuts;
}
