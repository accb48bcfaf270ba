namespace LockActors;

/// <summary>The one way to ask an <see cref="ILockService"/> for a capability. A cast would stop at a decorator.
/// </summary>
internal static class ServiceCapabilities
{
    public static T? Find<T>(this ILockService service)
        where T : class => service as T ?? service.Find(typeof(T)) as T;

    public static object? Find(this ILockService service, Type capability) => DefaultMember.Call(
        service, nameof(service.GetService), capability, static (service, type) => service.GetService(type));

    /// <summary>Resumes a lease. A mock that knows only renewals gives no outcome, and then gets a renewal.</summary>
    public static async Task<RenewReply> ResumeOrRenewAsync(
        this ILockService service, LockKey key, ResumeRequest request, CancellationToken cancellationToken = default)
    {
        var reply = await DefaultMember.Call(
            service,
            nameof(service.ResumeAsync),
            request,
            (service, request) => service.ResumeAsync(key, request, cancellationToken)).ConfigureAwait(false);
        return reply.Outcome == default
            ? await service.RenewAsync(key, request.Lease, request.Ttl, cancellationToken).ConfigureAwait(false)
            : reply;
    }
}
