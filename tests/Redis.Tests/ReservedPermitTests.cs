using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A service reserves a permit in Redis for a try-acquire, and its last holder releases meanwhile. Each
/// service stands for a process.</summary>
public sealed class ReservedPermitTests : OneRedisTestBase
{
    private const string Lock = "lock:pool";
    private const string Line = "{lock:pool}:line";

    private static readonly LockKey Key = "pool";

    private static LockRequest TryOne => LockRequests.In(LockMode.Semaphore) with { Wait = TimeSpan.Zero };

    /// <summary>The reservation has refused another caller, who could otherwise have had the permit.</summary>
    [RedisTheory]
    [InlineData(false, LockOutcome.Granted)]
    [InlineData(true, LockOutcome.Busy)]
    public async Task TryAcquire_WhosePermitIsReserved_YieldsOnlyToAWaiterThatCameBefore(
        bool isWaiterFirst, LockOutcome expected)
    {
        await using var relay = new WithholdingRelay(Rig.Server);
        var service = Rig.Service(options => options with { Masters = [$"{relay.EndPoint},{PatientRedis.Words}"] });
        var held = (await service.AcquireAsync(Key, LockRequests.In(LockMode.Semaphore)).Soon()).Grant!;
        await service.RenewSoonAsync(held);
        if (isWaiterFirst)
        {
            await AddWaiterAsync();
        }

        relay.WithholdFrom(Lock);
        var trying = service.AcquireAsync(Key, TryOne).AsTask();
        await relay.UntilWithheldAsync(Lock);
        var releasing = service.ReleaseAsync(Key, held.LeaseId).AsTask();

        // Redis reserves the permit. The service then replaces the lease, which has no holder any more.
        relay.DeliverUpTo(Lock);
        await relay.UntilWithheldAsync(Lock);
        Assert.Equal(LockOutcome.Busy, (await Rig.Service().AcquireAsync(Key, TryOne).Soon()).Outcome);
        await AddWaiterAsync();
        relay.Deliver();

        Assert.Equal(expected, (await trying.Soon()).Outcome);
        Assert.Equal(ReleaseOutcome.Released, (await releasing.Soon()).Outcome);
    }

    private Task<bool> AddWaiterAsync()
    {
        var since = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        return Plain.StringSetAsync(Line, $"{since} other {long.MaxValue / 2}");
    }
}
