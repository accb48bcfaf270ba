using LockActors.Grains.Tests.StoredHolders;
using LockActors.TestKit;
using Xunit.Abstractions;
using static LockActors.Grains.Tests.RoundTrips.Calls;

namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>The store calls of two lock services that share a lock. The counts include both.</summary>
public sealed class TwoServicesRoundTripTests(RoundTripHosts hosts, ITestOutputHelper output)
    : RoundTripSuite(hosts, output)
{
    public static TheoryData<HostKind, StoreKind, LockMode> Sharing =>
        SharingSetups(LockMode.Shared, LockMode.Semaphore);

    public static TheoryData<HostKind, StoreKind, LockMode> SharedPermits => SharingSetups(LockMode.Semaphore);

    [RedisTheory]
    [MemberData(nameof(Sharing))]
    public async Task Acquire_OfAFreeLockAtBothServices_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var request = Request(mode, limit: 2 * Callers);

        var here = await Run.StartAsync(Acquire(Many(request)));
        var there = await Run.StartAsync(Acquire(Many(request)), Run.Other);
        LeasesOf(await Run.FinishAsync([.. here, .. there]));

        AssertAtMost(writes: 4, reads: 2);
    }

    [RedisTheory]
    [MemberData(nameof(Sharing))]
    public async Task Acquire_BesideAHolderOfAnotherService_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        await HoldAsync([Request(mode, limit: 2 * Callers)], Run.Other);

        LeasesOf(await Run.RunAsync(Acquire(Many(Request(mode, limit: 2 * Callers)))));

        AssertAtMost(writes: 2);
    }

    /// <summary>After the first caller, two writes take half of an odd number of permits, one probes for more, and
    /// one takes the rest. A silo may need one more to record the last holders.</summary>
    [RedisTheory]
    [MemberData(nameof(SharedPermits))]
    public async Task Acquire_OfMoreThanAnEqualShare_TakesAFewMoreWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        await HoldAsync([Request(mode)], Run.Other);

        LeasesOf(await Run.RunAsync(Acquire(Many(Request(mode)))));

        AssertAtMost(writes: 6);
    }

    [RedisTheory]
    [MemberData(nameof(SharedPermits))]
    public async Task TryAcquire_WhenAnotherServiceLeavesRoomForHalf_SharesWrites(
        HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var request = Request(mode, limit: Callers);
        await HoldAsync(Many(request, Callers / 2), Run.Other);

        AssertGranted(Callers / 2, await Run.RunAsync(TryAcquire(Many(request))));

        // The first caller, the callers that fit, and the refusal of the rest.
        AssertAtMost(writes: 3);
    }

    [RedisTheory]
    [MemberData(nameof(SharedPermits))]
    public async Task TryAcquire_WhenAnotherServiceHasAllPermits_IsRefusedWithFewCalls(
        HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var request = Request(mode, limit: 8);
        await HoldAsync(Many(request, callers: 8), Run.Other);

        AssertGranted(0, await Run.RunAsync(TryAcquire(Many(request))));

        AssertAtMost(writes: 2);
    }

    [RedisTheory]
    [MemberData(nameof(SharedPermits))]
    public async Task HandOff_OfAFullSemaphoreToAnotherService_SharesWrites(
        HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var request = Request(mode, limit: Callers);
        var holders = await HoldAsync(Many(request), Run.Other);
        var waiters = await Run.StartAsync(Acquire(Many(request)));
        await Run.BeginCountingAsync();

        AssertReleased(await Run.RunAsync(Release(holders), Run.Other));
        await Run.NotifyWatchersAsync();
        LeasesOf(await Run.FinishAsync(waiters));

        // Two writes for the releases, and two for the waiters.
        AssertAtMost(writes: 4);
    }
}
