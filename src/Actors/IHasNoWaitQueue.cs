namespace LockActors.Actors;

/// <summary>A lease store that processes share without a wait queue, so that they must take turns by themselves.
/// </summary>
internal interface IHasNoWaitQueue
{
    /// <summary>Whether a busy process leaves its lock free from time to time.</summary>
    bool TakesTurns { get; }
}
