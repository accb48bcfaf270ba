using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>The grain activation that hosts a lock actor. The actor calls it within its turn, so it must neither block
/// nor call the actor.</summary>
internal interface IActorActivation
{
    /// <summary>Whether the actor stands in for a grain that may resume, and still have its own actor.</summary>
    bool IsStandby => false;

    /// <summary>Whether a free key in the store shows that the lock is free. After a data loss it does not for a
    /// standby, because a silent silo may have the only record of a lease.</summary>
    bool MayGrant => true;

    /// <summary>Notifies a waiter without an open call of its grant, or a client of the recall of its cached lease. A
    /// client that misses the notification finds out when it polls or renews.</summary>
    /// <param name="answer">The grant or the recall, with the caller to notify.</param>
    void Push(in Answer answer);

    /// <summary>Reports that the key is free and its actor was evicted, so the grain may deactivate.</summary>
    void OnRetired();
}
