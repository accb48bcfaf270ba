namespace LockActors.Actors;

/// <summary>Lets the host of lock actors delay or forbid the writing of new leases, holders and holds.</summary>
internal interface IGrantGuard
{
    /// <summary>Whether a grant may be written. It is called within an actor's turn, and must not block.</summary>
    Task<bool> MayGrantAsync();
}
