using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Short forms for what the tests ask of a lock service.</summary>
internal static class LockRequests
{
    /// <summary>Longer than a test takes on a busy machine.</summary>
    public static readonly TimeSpan Ttl = TimeSpan.FromMinutes(1);

    /// <summary>How long something may take that needs no time to pass but several round trips, retries and
    /// back-offs.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public static LockRequest New(TimeSpan? ttl = null, TimeSpan? wait = null) =>
        new() { Id = RequestId.New(), Ttl = ttl ?? Ttl, Wait = wait ?? TimeSpan.Zero };

    /// <summary>A request in a mode; of a semaphore it asks for one of two permits.</summary>
    public static LockRequest In(LockMode mode, TimeSpan? ttl = null) => mode == LockMode.Semaphore
        ? New(ttl, Patience) with { Mode = mode, Limit = 2, Permits = 1 }
        : New(ttl, Patience) with { Mode = mode };

    public static async Task<AcquireReply> TryAsync(this ILockService service, LockKey key, TimeSpan? ttl = null) =>
        await service.AcquireAsync(key, New(ttl)).Soon();

    public static async Task<LockGrant> TakeAsync(
        this ILockService service, LockKey key, TimeSpan? ttl = null, TimeSpan? wait = null)
    {
        var reply = await service.AcquireAsync(key, New(ttl, wait)).Soon();
        Assert.Equal(LockOutcome.Granted, reply.Outcome);
        return reply.Grant!;
    }

    /// <summary>Takes the lock as soon as the service can: after faults it backs off for a while.</summary>
    public static async Task<LockGrant> TakeSoonAsync(
        this ILockService service, LockKey key, TimeSpan? ttl = null)
    {
        LockGrant? grant = null;
        await Poll.UntilAsync(
            async () => (grant = (await service.TryAsync(key, ttl)).Grant) is not null,
            $"{key} to be granted",
            Patience);
        return grant!;
    }

    /// <summary>Renews as soon as the store answers, and for so long that it must be asked.</summary>
    public static Task RenewSoonAsync(this ILockService service, LockGrant grant) => Poll.UntilAsync(
        async () =>
        {
            var reply = await service.RenewAsync(grant.Key, grant.LeaseId, 3 * Ttl);
            Assert.NotEqual(RenewOutcome.Lost, reply.Outcome);
            return reply.Outcome == RenewOutcome.Renewed;
        },
        "a renewal",
        Patience);

    public static async Task ReleaseAsync(this ILockService service, LockGrant grant)
    {
        var reply = await service.ReleaseAsync(grant.Key, grant.LeaseId);
        Assert.Equal(ReleaseOutcome.Released, reply.Outcome);
    }
}
