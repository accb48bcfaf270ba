using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A service reserves a permit in Redis for a try-acquire. Each service stands for a process.</summary>
public sealed class ReservedPermitTests : OneRedisTestBase
{
    private const string Lock = "lock:pool";
    private const string Line = "{lock:pool}:line";
    private const string Marker = "}:takeover";

    private static readonly LockKey Key = "pool";

    private static LockRequest TryOne => LockRequests.In(LockMode.Semaphore) with { Wait = TimeSpan.Zero };

    /// <summary>The last holder releases meanwhile. The reservation has refused another caller, who could otherwise
    /// have had the permit.</summary>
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

        // Redis reserves the permit. The next write has the release, and waits.
        relay.DeliverUpTo(Lock);
        await relay.UntilWithheldAsync(Lock);
        Assert.Equal(LockOutcome.Busy, (await Rig.Service().AcquireAsync(Key, TryOne).Soon()).Outcome);
        await AddWaiterAsync();
        relay.Deliver();

        Assert.Equal(expected, (await trying.Soon()).Outcome);
        Assert.Equal(ReleaseOutcome.Released, (await releasing.Soon()).Outcome);
    }

    /// <summary>Any connection event makes the store ask whether Redis has restarted.</summary>
    [RedisFact]
    public async Task TryAcquire_WhileTheServerIsProbed_GetsAFreePermit()
    {
        await using var relay = new WithholdingRelay(Rig.Server);
        var store = Rig.Store(options => options with
        {
            Masters = [$"{relay.EndPoint},{PatientRedis.Words}"],
            YoungMasters = YoungMasters.Exclude,
            GracePeriod = TimeSpan.Zero,
        });
        var service = Rig.Service(store);
        await service.RenewSoonAsync((await service.AcquireAsync(Key, TryOne).Soon()).Grant!);

        relay.WithholdFrom(Marker);
        ((RedisLeaseStore)store).Grace!.Monitor.Invalidate();
        await relay.UntilWithheldAsync(Marker);
        var trying = service.AcquireAsync(Key, TryOne).AsTask();
        relay.Deliver();

        Assert.Equal(LockOutcome.Granted, (await trying.Soon()).Outcome);
    }

    private Task<bool> AddWaiterAsync()
    {
        var since = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        return Plain.StringSetAsync(Line, $"{since} other {long.MaxValue / 2}");
    }
}
