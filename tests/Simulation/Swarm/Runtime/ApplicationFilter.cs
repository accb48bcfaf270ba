using LockActors.Contracts;

namespace LockActors.Simulation.Swarm;

/// <summary>The application's incoming call filter, which may demand a tenant and may be slow.</summary>
internal sealed class ApplicationFilter(World world, Node silo) : IIncomingGrainCallFilter
{
    private const string Tenant = "tenant";

    /// <summary>Names the tenant in the grain calls of the calling async method.</summary>
    public static void SetTenant(World world)
    {
        if (world.Settings.Has(Switch.TenantFilter))
        {
            RequestContext.Set(Tenant, "one");
        }
    }

    public async Task Invoke(IIncomingGrainCallContext context)
    {
        if (world.Settings.Has(Switch.TenantFilter) && RequestContext.Get(Tenant) is null)
        {
            throw new UnauthorizedAccessException("The call names no tenant.");
        }

        if (context.Grain is ILockGrain && world.MessageFaults.Strikes(Switch.SlowFilter))
        {
            var delay = world.Simulator.Between(0.05, 1.2);
            world.Faults.Add(Switch.SlowFilter, delay, silo);
            await Task.Delay(delay, silo);
        }

        await context.Invoke();
    }
}
