namespace LockActors.Simulation.SlowCalls;

/// <summary>What the slow client of a <see cref="SlowCallSimulation"/> does.</summary>
public enum SlowCallScenario
{
    /// <summary>It acquires a free lock.</summary>
    FreeLock,

    /// <summary>It waits for a lock that another client holds.</summary>
    HeldLock,

    /// <summary>It acquires a lock twice in one re-entrancy scope.</summary>
    Reentry,

    /// <summary>It joins another client's read lock or semaphore.</summary>
    Joining,

    /// <summary>It joins a read lock or semaphore at a standby that has yet to load it.</summary>
    JoiningAfterFailover,

    /// <summary>It upgrades its read lock.</summary>
    Upgrade,

    /// <summary>It upgrades its read lock, and waits for another reader to leave.</summary>
    UpgradeBesideReader,

    /// <summary>It exits while it waits for a lock, or for the answer to its first call.</summary>
    Exit,

    /// <summary>It is fast, but its clock is wrong, and it exits while it waits for a lock.</summary>
    ExitWithSkewedClock,
}
