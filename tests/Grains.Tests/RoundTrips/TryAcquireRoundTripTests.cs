using LockActors.Grains.Tests.StoredHolders;
using LockActors.TestKit;
using Xunit.Abstractions;
using static LockActors.Grains.Tests.RoundTrips.Calls;

namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>The store calls for concurrent try-acquires.</summary>
public sealed class TryAcquireRoundTripTests(RoundTripHosts hosts, ITestOutputHelper output)
    : RoundTripSuite(hosts, output)
{
    public static TheoryData<HostKind, StoreKind, LockMode> Permits => Setups(LockMode.Semaphore);

    [RedisTheory]
    [MemberData(nameof(AllModes))]
    public async Task TryAcquire_OfAFreeLock_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);

        var replies = await Run.RunAsync(TryAcquire(Many(Request(mode))));

        AssertGranted(mode is LockMode.Shared or LockMode.Semaphore ? Callers : 1, replies);
        AssertAtMost(writes: 2);
    }

    [RedisTheory]
    [MemberData(nameof(ReadersAndPermits))]
    public async Task TryAcquire_OfAHeldLockWithRoom_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        await HoldAsync([Request(mode)]);

        AssertGranted(Callers, await Run.RunAsync(TryAcquire(Many(Request(mode)))));

        AssertAtMost(writes: 2);
    }

    [RedisTheory]
    [MemberData(nameof(AllModes))]
    public async Task TryAcquire_OfATakenLock_IsRefusedWithFewCalls(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        await HoldAsync([Request(LockMode.Exclusive)]);

        AssertGranted(0, await Run.RunAsync(TryAcquire(Many(Request(mode)))));

        AssertAtMost(writes: 2);
    }

    [RedisTheory]
    [MemberData(nameof(AllModes))]
    public async Task TryAcquire_OfALockThatAnotherServiceHolds_IsRefusedWithFewCalls(
        HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        await HoldAsync([Request(LockMode.Exclusive)], Run.Other);

        AssertGranted(0, await Run.RunAsync(TryAcquire(Many(Request(mode)))));

        AssertAtMost(writes: 2);
    }

    [RedisTheory]
    [MemberData(nameof(Permits))]
    public async Task TryAcquire_OfAFullSemaphore_IsRefusedWithFewCalls(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var request = Request(mode, limit: 8);
        await HoldAsync(Many(request, callers: 8));

        AssertGranted(0, await Run.RunAsync(TryAcquire(Many(request))));

        AssertAtMost(writes: 2);
    }

    [RedisTheory]
    [MemberData(nameof(Permits))]
    public async Task TryAcquire_OfASemaphoreWithRoomForHalf_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);

        AssertGranted(Callers / 2, await Run.RunAsync(TryAcquire(Many(Request(mode, limit: Callers / 2)))));

        // The first caller, the callers that fit, and at a silo the check that no holder has left through a standby.
        AssertAtMost(writes: host == HostKind.Silo ? 3 : 2);
    }
}
