namespace LockActors.Simulation.Routing;

/// <summary>What happens to the victim of a <see cref="RoutingSimulation"/>.</summary>
internal enum RoutingFault
{
    None,

    /// <summary>No silo fails, but every store call takes longer than a call may.</summary>
    SlowStore,
    Hang,

    /// <summary>Two pauses of 3 s come before the hang.</summary>
    HangAfterPauses,

    /// <summary>The victim pauses for up to 3 s with a burst of calls, each of which is followed by another.</summary>
    PauseInBurst,

    /// <summary>The victim pauses for about as long as it takes to find it silent.</summary>
    BriefPause,

    /// <summary>A second silo hangs while the first still does.</summary>
    HangTwo,

    /// <summary>The client's packets to the victim are dropped.</summary>
    CutRequests,

    /// <summary>The victim's packets to the client are dropped.</summary>
    CutReplies,
    CutStore,

    /// <summary>The victim's gateway rejects every call.</summary>
    Shedding,
}
