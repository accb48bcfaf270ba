namespace LockActors.Monitoring;

/// <summary>A lock service that keeps its contention history in this process, and can keep tenants apart in it.
/// </summary>
internal interface IHasTenantPrefixes
{
    TenantPrefixes TenantPrefixes { get; }
}
