using LockActors.Contracts;

namespace Shop;

/// <summary>Rejects every call without a tenant, except those of Orleans. It does not exempt LockActors.</summary>
public sealed class TenantFilter : IIncomingGrainCallFilter
{
    public Task Invoke(IIncomingGrainCallContext context)
    {
        var type = context.InterfaceMethod.DeclaringType!;
        if (type.FullName!.StartsWith("Orleans.", StringComparison.Ordinal))
        {
            return context.Invoke();
        }

        var method = $"{type.Name}.{context.InterfaceMethod.Name}";
        if (Tenant.Current is not { } tenant)
        {
            Counts.Add($"rejected {method}");
            throw new UnauthorizedAccessException("The call has no tenant.");
        }

        var key = context.TargetId.Key.ToString();
        if (context.Grain is ILockGrain && Tenant.OwnerOf(key) is var owner and not Tenant.Shared)
        {
            Counts.Add("calls for a tenant's lock");
            if (owner != tenant)
            {
                Counts.Add("calls with another tenant", $"{method} for {key} as {tenant}");
            }
        }

        return context.Invoke();
    }
}
