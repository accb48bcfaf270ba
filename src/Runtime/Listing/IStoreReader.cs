namespace LockActors;

/// <summary>Reads the locks in a lease store, whichever process holds them. It changes nothing.</summary>
internal interface IStoreReader
{
    /// <summary>Reads a page of locks. Of the query, only the prefix, the start and the limit apply. A page may be
    /// short, or empty, and still have a next one. A failure is reported in <see cref="LockPage.StoreProblem"/>.
    /// </summary>
    ValueTask<LockPage> ListAsync(LockQuery query, CancellationToken cancellationToken);

    /// <summary>Reads one lock.</summary>
    /// <exception cref="LockUnavailableException">The store did not answer.</exception>
    ValueTask<LockSnapshot> GetAsync(LockKey key, CancellationToken cancellationToken);
}
