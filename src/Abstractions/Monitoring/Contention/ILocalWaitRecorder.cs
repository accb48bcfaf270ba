namespace LockActors.Monitoring;

/// <summary>Counts the waits inside a lock client, of which the lock service sees nothing. A service adds them to
/// the history of its own process, or reports them to the process that hosts their lock.</summary>
internal interface ILocalWaitRecorder
{
    void Record(in LocalWait wait);
}
