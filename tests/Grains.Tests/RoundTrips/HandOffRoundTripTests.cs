using LockActors.Grains.Tests.StoredHolders;
using LockActors.TestKit;
using Xunit.Abstractions;
using static LockActors.Grains.Tests.RoundTrips.Calls;

namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>The store calls that pass a lock from its holders to its waiters.</summary>
public sealed class HandOffRoundTripTests(RoundTripHosts hosts, ITestOutputHelper output)
    : RoundTripSuite(hosts, output)
{
    public static TheoryData<HostKind, StoreKind, LockMode> OneHolder =>
        Setups(LockMode.Exclusive, LockMode.Upgradeable);

    public static TheoryData<HostKind, StoreKind, LockMode> Permits => Setups(LockMode.Semaphore);

    public static TheoryData<HostKind, StoreKind, LockMode> Upgradeable => Setups(LockMode.Upgradeable);

    [RedisTheory]
    [MemberData(nameof(OneHolder))]
    public async Task HandOff_FromOneHolderToTheNext_TakesOneWriteEach(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var leases = await HoldAsync([Request(mode)]);
        var waiters = await Run.StartAsync(Acquire(Many(Request(mode))));
        await Run.BeginCountingAsync();

        foreach (var waiter in waiters)
        {
            AssertReleased(await Run.RunAsync(Release(leases)));
            leases = LeasesOf(await Run.FinishAsync([waiter]));
        }

        AssertAtMost(writes: Callers);
    }

    [RedisTheory]
    [MemberData(nameof(ReadersAndPermits))]
    public async Task HandOff_FromAWriterToAllWaiters_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var writer = await HoldAsync([Request(LockMode.Exclusive)]);
        var waiters = await Run.StartAsync(Acquire(Many(Request(mode))));
        await Run.BeginCountingAsync();

        AssertReleased(await Run.RunAsync(Release(writer)));
        LeasesOf(await Run.FinishAsync(waiters));

        AssertAtMost(writes: 1);
    }

    [RedisTheory]
    [MemberData(nameof(ReadersAndPermits))]
    public async Task HandOff_FromAllHoldersToAWriter_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var holders = await HoldAsync(Many(Request(mode)));
        var writer = await Run.StartAsync(Acquire(Request(LockMode.Exclusive)));
        await Run.BeginCountingAsync();

        AssertReleased(await Run.RunAsync(Release(holders)));
        LeasesOf(await Run.FinishAsync(writer));

        AssertAtMost(writes: 2);
    }

    [RedisTheory]
    [MemberData(nameof(Permits))]
    public async Task HandOff_OfAFullSemaphore_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var request = Request(mode, limit: Callers);
        var holders = await HoldAsync(Many(request));
        var waiters = await Run.StartAsync(Acquire(Many(request)));
        await Run.BeginCountingAsync();

        AssertReleased(await Run.RunAsync(Release(holders)));
        LeasesOf(await Run.FinishAsync(waiters));

        AssertAtMost(writes: 2);
    }

    /// <summary>One write carries both the releases and the waiters that take their permits.</summary>
    [RedisTheory]
    [MemberData(nameof(Permits))]
    public async Task HandOff_OfAFullSemaphoreDuringARenewal_TakesOneWrite(
        HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var holders = await HoldAsync(Many(Request(mode), Callers + 1));
        var waiters = await Run.StartAsync(Acquire(Many(Request(mode))));
        await Run.DrainAsync();
        await Run.StartAsync(Renew(holders[0]));

        var releases = await Run.StartAsync(Release(holders[1..]));
        await Run.BeginCountingAfterHeldCallAsync();
        AssertReleased(await Run.FinishAsync(releases));
        LeasesOf(await Run.FinishAsync(waiters));

        AssertAtMost(writes: 1);
    }

    [RedisTheory]
    [MemberData(nameof(Upgradeable))]
    public async Task Upgrade_WhenAllReadersRelease_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var holders = await HoldAsync([Request(mode), .. Many(Request(LockMode.Shared))]);
        var upgrade = await Run.StartAsync(Acquire(Request(mode) with { Raises = holders[0] }));

        AssertReleased(await Run.RunAsync(Release(holders[1..])));
        LeasesOf(await Run.FinishAsync(upgrade));

        // The first release, all other releases, and the upgrade.
        AssertAtMost(writes: 3);
    }

    [RedisTheory]
    [MemberData(nameof(Upgradeable))]
    public async Task Upgrade_ThatEveryCallerTriesBesideAReader_IsRefusedWithFewCalls(
        HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var holders = await HoldAsync([Request(mode), Request(LockMode.Shared)]);

        AssertGranted(0, await Run.RunAsync(TryAcquire(Many(Request(mode) with { Raises = holders[0] }))));

        AssertAtMost(writes: 2);
    }

    [RedisTheory]
    [MemberData(nameof(Upgradeable))]
    public async Task Upgrade_ThatEveryCallerRepeats_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var holders = await HoldAsync([Request(mode)]);

        LeasesOf(await Run.RunAsync(Acquire(Many(Request(mode) with { Raises = holders[0] }))));

        AssertAtMost(writes: 2);
    }
}
