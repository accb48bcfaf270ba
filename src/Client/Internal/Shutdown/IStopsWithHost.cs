namespace LockActors.Client;

/// <summary>A lock service whose transport is a hosted service, which the host may stop before the holders.</summary>
internal interface IStopsWithHost
{
    /// <summary>The work that must end before the transport stops.</summary>
    RunningWork Work { get; }

    /// <summary>Whether calls fail because of the shutdown, so that a retry cannot succeed.</summary>
    bool IsShutDown { get; }

    /// <summary>Whether a release can still succeed. A stopped silo may be able to reach the store.</summary>
    bool CanRelease { get; }
}
