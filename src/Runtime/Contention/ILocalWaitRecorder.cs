namespace LockActors.Monitoring;

/// <summary>Counts the waits inside a lock client, of which the lock service sees nothing. A service adds them to
/// the history of its own process, or reports them to the process that hosts their lock.</summary>
internal interface ILocalWaitRecorder
{
    /// <returns>Whether the wait has failed, and the lock's actor has counted that, being in this process.</returns>
    bool Record(in LocalWait wait);
}
