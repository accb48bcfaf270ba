using LockActors.Grains.Tests.StoredHolders;
using LockActors.TestKit;
using Xunit.Abstractions;
using static LockActors.Grains.Tests.RoundTrips.Calls;

namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>The store calls for concurrent calls about a held lock.</summary>
public sealed class HolderRoundTripTests(RoundTripHosts hosts, ITestOutputHelper output)
    : RoundTripSuite(hosts, output)
{
    public static TheoryData<HostKind, StoreKind, LockMode> Exclusive => Setups(LockMode.Exclusive);

    [RedisTheory]
    [MemberData(nameof(AllModes))]
    public async Task Renew_ByEveryHolder_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var leases = await HoldForEveryCallerAsync(mode);

        var replies = await Run.RunAsync(Renew(leases));

        Assert.All(replies, static reply => Assert.Equal(RenewOutcome.Renewed, reply.Outcome));
        AssertAtMost(writes: 2);
    }

    [RedisTheory]
    [MemberData(nameof(AllModes))]
    public async Task Resume_ByEveryHolder_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var leases = await HoldForEveryCallerAsync(mode);

        var replies = await Run.RunAsync(leases.Select(static lease => new RoundTripRun.Call<RenewReply>(
            (service, key, token) => service.ResumeAsync(key, new(lease, Ttl) { Holder = "next" }, token))));

        Assert.All(replies, static reply => Assert.Equal(RenewOutcome.Renewed, reply.Outcome));
        AssertAtMost(writes: 2);
    }

    [RedisTheory]
    [MemberData(nameof(AllModes))]
    public async Task Release_ByEveryHolder_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var leases = await HoldForEveryCallerAsync(mode);

        AssertReleased(await Run.RunAsync(Release(leases)));

        AssertAtMost(writes: 2, ReadsForLatestHold(mode));
    }

    [RedisTheory]
    [MemberData(nameof(AllModes))]
    public async Task LetExpire_ByEveryHolder_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var leases = await HoldForEveryCallerAsync(mode);

        var outcomes = await Run.RunAsync(leases.Select(static lease => new RoundTripRun.Call<LetExpireOutcome>(
            (service, key, token) => service.LetExpireAsync(key, lease, null, token))));
        await Run.DrainAsync();

        Assert.All(outcomes, static outcome => Assert.Equal(LetExpireOutcome.Noted, outcome));
        AssertAtMost(writes: 2, ReadsForLatestHold(mode));
    }

    [RedisTheory]
    [MemberData(nameof(Exclusive))]
    public async Task LetExpire_ThatIsRepeated_WritesOnce(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        var lease = (await HoldAsync([Request(mode)]))[0];

        await Run.RunAsync(Repeat((service, key, token) => service.LetExpireAsync(key, lease, null, token)));
        await Run.DrainAsync();

        AssertAtMost(writes: 1, reads: 0);
    }

    [RedisTheory]
    [MemberData(nameof(AllModes))]
    public async Task Revoke_ByEveryCaller_SharesCalls(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        await HoldForEveryCallerAsync(mode);

        var outcomes = await Run.RunAsync(
            Repeat(static (service, key, token) => service.RevokeAsync(key, null, token)));

        Assert.Contains(RevokeOutcome.Revoked, outcomes);
        Assert.DoesNotContain(RevokeOutcome.Unavailable, outcomes);
        AssertAtMost(writes: 2, reads: 2);
    }

    [RedisTheory]
    [MemberData(nameof(AllModes))]
    public async Task Get_OfAHeldLock_SharesReads(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        await HoldForEveryCallerAsync(mode);

        var snapshots = await Run.RunAsync(Repeat(static (service, key, token) => service.GetAsync(key, token)));

        Assert.All(snapshots, static snapshot => Assert.Equal(LockState.Held, snapshot.State));
        AssertAtMost(writes: 0, reads: 2);
    }

    [RedisTheory]
    [MemberData(nameof(Exclusive))]
    public async Task Get_OfALockThatAnotherServiceHolds_SharesReads(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        await HoldAsync([Request(mode)], Run.Other);

        var snapshots = await Run.RunAsync(Repeat(static (service, key, token) => service.GetAsync(key, token)));

        Assert.All(snapshots, static snapshot => Assert.Equal(LockState.Held, snapshot.State));

        // A grain may also load the key during its activation.
        AssertAtMost(writes: 0, reads: 3);
    }

    /// <summary>The callers share two loads. Each then reads for third-party holders, and those reads overlap.
    /// </summary>
    [RedisTheory]
    [MemberData(nameof(Exclusive))]
    public async Task Get_OfAFreeLock_TakesThreeRounds(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);
        AssertReleased(await Run.RunAsync(Release(await HoldAsync([Request(mode)]))));
        await Run.BeginCountingAsync();
        var before = Run.Rounds;

        var snapshots = await Run.RunAsync(Repeat(static (service, key, token) => service.GetAsync(key, token)));

        Assert.All(snapshots, static snapshot => Assert.Equal(LockState.Free, snapshot.State));
        AssertAtMost(writes: 0, reads: 2 + Callers);
        Assert.InRange(Run.Rounds - before, 1, 3);
    }

    /// <summary>Gives each caller a hold. The callers re-enter an exclusive lock, and are the readers beside an
    /// upgradeable one.</summary>
    private Task<LeaseId[]> HoldForEveryCallerAsync(LockMode mode) => HoldAsync(mode switch
    {
        LockMode.Exclusive => Many(Request(mode) with { ReentrancyScope = ReentrancyScope.New() }),
        LockMode.Upgradeable => [Request(mode), .. Many(Request(LockMode.Shared), Callers - 1)],
        _ => Many(Request(mode)),
    });

    /// <summary>Only the store knows the latest hold of a scope. The first call loads it, and the rest share a load.
    /// </summary>
    private static int ReadsForLatestHold(LockMode mode) => mode == LockMode.Exclusive ? 2 : 1;
}
