using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>Where the calls for an actor arrive, if not at the actor itself: the grain of its key. Called within the
/// actor's turn, so it must not block or call back.</summary>
internal interface IActorActivation
{
    /// <summary>Tells a waiter that holds no call open that it was granted the lock, or a client that a lease which it
    /// keeps is recalled. One that is not told learns it when it asks again with its request id, or renews.</summary>
    /// <param name="answer">The grant or the recall, with the caller who is to be told.</param>
    void Push(in Answer answer);

    /// <summary>The key became free and its actor went. The address may go as well.</summary>
    void OnRetired();
}
