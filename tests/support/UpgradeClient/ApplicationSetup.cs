namespace LockActors.UpgradeClient;

/// <summary>What an application's process has besides Orleans' defaults.</summary>
/// <param name="HasTenants">Whether a call filter demands a tenant of every call that is not Orleans' own.</param>
internal sealed record ApplicationSetup(bool HasLockGrains, bool HasTenants)
{
    private const string Tenant = "tenant";

    /// <summary>Gives the calls of the current flow a tenant.</summary>
    public void EnterTenant()
    {
        if (HasTenants)
        {
            RequestContext.Set(Tenant, "shop");
        }
    }

    public ISiloBuilder AddFilter(ISiloBuilder silo) => HasTenants ? silo.AddIncomingGrainCallFilter(Demand) : silo;

    private static Task Demand(IIncomingGrainCallContext call) =>
        call.InterfaceName.StartsWith("Orleans.", StringComparison.Ordinal) || RequestContext.Get(Tenant) is not null
            ? call.Invoke()
            : throw new UnauthorizedAccessException("The call has no tenant.");
}
