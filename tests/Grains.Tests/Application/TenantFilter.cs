using System.Collections.Concurrent;
using LockActors.Contracts;

namespace LockActors.Grains.Tests;

/// <summary>An application's call filter, which rejects calls without a tenant, and records the ones that it admits.
/// It knows nothing of LockActors.</summary>
internal sealed class TenantFilter : IIncomingGrainCallFilter
{
    public const string Entry = "tenant";

    public ConcurrentQueue<Call> Admitted { get; } = new();

    public ConcurrentQueue<Call> Rejected { get; } = new();

    /// <summary>The tenants whose calls are rejected too.</summary>
    public ConcurrentBag<string> Suspended { get; } = [];

    /// <summary>A method that needs no tenant.</summary>
    public string? Exempt { get; set; }

    /// <summary>Makes a call for a tenant.</summary>
    public static async Task<T> AsAsync<T>(string tenant, Func<ValueTask<T>> call)
    {
        RequestContext.Set(Entry, tenant);
        return await call();
    }

    /// <summary>The tenants of the admitted calls of a method that concern a lock.</summary>
    public string?[] TenantsOf(string method, string key) =>
        [.. Admitted.Where(call => call.Method == method && call.Key == key).Select(static call => call.Tenant)];

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (context.InterfaceMethod.DeclaringType!.FullName!.StartsWith("Orleans.", StringComparison.Ordinal))
        {
            return context.Invoke();
        }

        var key = context.Request.GetArgumentCount() > 0 && context.Request.GetArgument(0) is GrantNotice notice
            ? notice.Key
            : context.TargetId.Key.ToString();
        var call = new Call(context.MethodName, key, RequestContext.Get(Entry) as string);
        if (call.Tenant is null ? call.Method != Exempt : Suspended.Contains(call.Tenant))
        {
            Rejected.Enqueue(call);
            throw new UnauthorizedAccessException($"Tenant '{call.Tenant}' may not call.");
        }

        Admitted.Enqueue(call);
        return context.Invoke();
    }

    internal sealed record Call(string Method, string? Key, string? Tenant);
}
