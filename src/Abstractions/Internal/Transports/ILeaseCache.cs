namespace LockActors;

/// <summary>A client that keeps leases.</summary>
internal interface ILeaseCache
{
    /// <summary>Another client wants a lease: it is given back as soon as its holder is done. May come twice, late, or
    /// before the grant, and for a lease that another client has.</summary>
    /// <param name="lease">The lease.</param>
    void Recall(LeaseId lease);
}
