using LockActors.Grains.Tests.StoredHolders;
using LockActors.TestKit;
using Xunit.Abstractions;
using static LockActors.Grains.Tests.RoundTrips.Calls;

namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>The store calls for concurrent acquires.</summary>
public sealed class AcquireRoundTripTests(RoundTripHosts hosts, ITestOutputHelper output)
    : RoundTripSuite(hosts, output)
{
    public static TheoryData<HostKind, StoreKind, LockMode> OneHolder =>
        Setups(LockMode.Exclusive, LockMode.Upgradeable);

    public static TheoryData<HostKind, StoreKind, LockMode> Reentrant =>
        Setups(LockMode.Exclusive, LockMode.Shared, LockMode.Semaphore);

    [RedisTheory]
    [MemberData(nameof(OneHolder))]
    public async Task Acquire_OfAFreeLockForOneHolder_WritesOnlyForTheWinner(
        HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);

        var answers = await Run.StartAsync(Acquire(Many(Request(mode))));
        await Run.DrainAsync();

        Assert.True((await Assert.Single(answers, static answer => answer.IsCompleted)).IsGranted);
        AssertAtMost(writes: 1);
    }

    [RedisTheory]
    [MemberData(nameof(ReadersAndPermits))]
    public async Task Acquire_OfAFreeLock_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);

        LeasesOf(await Run.RunAsync(Acquire(Many(Request(mode)))));

        AssertAtMost(writes: 2);
    }

    [RedisTheory]
    [MemberData(nameof(ReadersAndPermits))]
    public async Task Acquire_OfAFreeLockDuringARemoval_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        await Run.StartAsync(Release(await HoldAsync([Request(mode)])));

        var answers = await Run.StartAsync(Acquire(Many(Request(mode))));
        await Run.BeginCountingAfterHeldCallAsync();
        LeasesOf(await Run.FinishAsync(answers));

        AssertAtMost(writes: 1);
    }

    [RedisTheory]
    [MemberData(nameof(ReadersAndPermits))]
    public async Task Acquire_OfAHeldLockWithRoom_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        await HoldAsync([Request(mode)]);

        LeasesOf(await Run.RunAsync(Acquire(Many(Request(mode)))));

        AssertAtMost(writes: 2);
    }

    [RedisTheory]
    [MemberData(nameof(ReadersAndPermits))]
    public async Task Acquire_OfAHeldLockDuringARenewal_TakesOneWrite(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        await Run.StartAsync(Renew(await HoldAsync([Request(mode)])));

        var answers = await Run.StartAsync(Acquire(Many(Request(mode))));
        await Run.BeginCountingAfterHeldCallAsync();
        LeasesOf(await Run.FinishAsync(answers));

        AssertAtMost(writes: 1);
    }

    [RedisTheory]
    [MemberData(nameof(AllModes))]
    public async Task Acquire_OfATakenLock_QueuesWithFewCalls(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        await HoldAsync([Request(LockMode.Exclusive)]);

        var answers = await Run.StartAsync(Acquire(Many(Request(mode))));
        await Run.DrainAsync();

        Assert.DoesNotContain(answers, static answer => answer.IsCompleted);
        AssertAtMost(writes: 1);
    }

    [RedisTheory]
    [MemberData(nameof(Reentrant))]
    public async Task Reenter_ByTheHoldersScope_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var request = Request(mode) with { ReentrancyScope = ReentrancyScope.New() };
        await HoldAsync([request]);

        LeasesOf(await Run.RunAsync(Acquire(Many(request))));

        AssertAtMost(writes: 2);
    }

    [RedisTheory]
    [MemberData(nameof(Reentrant))]
    public async Task Reenter_WhileTheFirstGrantIsWritten_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var request = Request(mode) with { ReentrancyScope = ReentrancyScope.New() };

        LeasesOf(await Run.RunAsync(Acquire(Many(request))));

        AssertAtMost(writes: 2);
    }
}
