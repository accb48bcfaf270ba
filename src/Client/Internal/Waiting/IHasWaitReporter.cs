namespace LockActors.Client;

/// <summary>A transport whose clients share its reporter.</summary>
internal interface IHasWaitReporter
{
    WaitReporter Reporter { get; }
}
