namespace LockActors;

/// <summary>A client in the lock service's own process, which learns of a loss without waiting for a renewal.</summary>
internal interface ILeaseLossListener
{
    /// <summary>Reports that the store lost a lease, and that it could not be restored. It must not block.</summary>
    void OnLost(LeaseId lease);
}
