namespace LockActors.Actors;

/// <summary>A lease store in which a lease does not expire by itself. A process that has not seen such a lease before
/// must count it as held for a whole TTL, however long ago it has expired.</summary>
internal interface IKeepsExpiredLeases
{
    /// <summary>Removes the key's lease in the background, if this process knows that it has expired. It is called
    /// whenever the key has neither a holder nor a waiter here, and must not block.</summary>
    void ClearIfExpired(LockKey key);
}
