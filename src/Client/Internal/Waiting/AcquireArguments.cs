namespace LockActors.Client;

/// <summary>What an application passed to one acquire, with the client's defaults applied.</summary>
/// <param name="WaitUntil">When the wait times out.</param>
/// <param name="Flow">The locks that the caller holds.</param>
internal readonly record struct AcquireArguments(
    LockKey Key, AcquireOptions Options, TimeSpan WaitUntil, AmbientLocks Flow, CancellationToken CancellationToken)
{
    /// <summary>Whether the service must see this wait, so that it can detect a deadlock.</summary>
    public bool MayDeadlock => Flow.MayDeadlock(Key, Options);
}
