namespace LockActors;

/// <summary>A client that caches leases and can be asked to release them.</summary>
internal interface ILeaseCache
{
    /// <summary>Asks the client to release a lease as soon as its holder is done, because another client wants the
    /// lock. A recall may arrive twice, late, before the grant, or for another client's lease.</summary>
    void Recall(LeaseId lease);
}
