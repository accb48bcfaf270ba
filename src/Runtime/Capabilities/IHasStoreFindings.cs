using LockActors.Monitoring;

namespace LockActors;

/// <summary>A lease store that checks whether it is fit for locks, or a lock service that can ask its store.</summary>
internal interface IHasStoreFindings
{
    /// <summary>Runs the store check. A server that does not answer promptly keeps its previous findings.</summary>
    /// <returns>Null if the store has no check, or the service does not report it.</returns>
    /// <exception cref="LockUnavailableException">The lock service did not answer.</exception>
    ValueTask<IReadOnlyList<StoreFinding>?> ReadFindingsAsync(CancellationToken cancellationToken);
}
