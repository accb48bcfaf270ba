namespace LockActors.Actors;

/// <summary>Enumerates the locks in a lease store.</summary>
internal interface IStoreListing
{
    /// <summary>Finds the keys of the locks that may be in use. A failure is reported in the result.</summary>
    /// <param name="prefix">Only keys that begin with this text.</param>
    Task<KeyScan> ScanAsync(string prefix);

    /// <summary>Reads locks. A lock that could not be read is left out, and the result says why.</summary>
    /// <param name="keys">At most <see cref="LockQuery.MaxLimit"/> keys.</param>
    Task<StoredLocks> ReadAsync(IReadOnlyList<LockKey> keys);
}
