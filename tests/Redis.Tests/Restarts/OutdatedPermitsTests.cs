using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>After a data loss, a standby restores a semaphore's lease with one permit. The grain has granted the other
/// two, and restores the lease second.</summary>
public sealed class OutdatedPermitsTests
{
    private static readonly LockKey Key = "k";

    [RedisFact]
    public async Task Permits_ThatOnlyTheGrainKnew_AreNotGrantedByAnotherService()
    {
        await using var rig = await RedisRig.StartAsync();
        var (grain, held) = await RestoreAtStandbyAsync(rig);

        await RenewAsync(grain, held);

        Assert.Equal(LockOutcome.Busy, (await rig.Service().AcquireAsync(Key, Permits(1)).Soon()).Outcome);
    }

    [RedisFact]
    public async Task Permits_OfUnknownHolders_AreRestoredAfterASecondLoss()
    {
        await using var rig = await RedisRig.StartAsync();
        var (grain, held) = await RestoreAtStandbyAsync(rig);
        await RenewAsync(grain, held);

        await rig.FlushAsync();
        await RenewAsync(grain, held);

        Assert.Equal(LockOutcome.Busy, (await rig.Service().AcquireAsync(Key, Permits(1)).Soon()).Outcome);
    }

    private static LockRequest Permits(int count) =>
        LockRequests.New() with { Mode = LockMode.Semaphore, Limit = 3, Permits = count };

    private static Task RenewAsync(LockActor actor, LockGrant held) => Poll.UntilAsync(
        async () => (await actor.RenewAsync(held.LeaseId, LockRequests.Ttl)).Outcome == RenewOutcome.Renewed,
        "the renewal",
        LockRequests.Patience);

    /// <summary>The clocks of the stores stand still, so each notices a loss only at its next write.</summary>
    /// <returns>The grain, and the grant that only it knows.</returns>
    private static async Task<(LockActor Grain, LockGrant Held)> RestoreAtStandbyAsync(RedisRig rig)
    {
        var standby = await ActivateAsync(rig);
        var grain = await ActivateAsync(rig);
        var first = (await standby.AcquireAsync(Permits(1))).Grant!;
        var second = (await grain.AcquireAsync(Permits(2))).Grant!;

        await rig.FlushAsync();
        await RenewAsync(standby, first);
        return (grain, second);
    }

    private static async Task<LockActor> ActivateAsync(RedisRig rig)
    {
        var store = rig.Store(
            static options => options with { YoungMasters = YoungMasters.Exclude, GracePeriod = LockRequests.Ttl },
            time: new SimClock());
        await store.WarmAsync();
        return rig.Activate(store, Key);
    }
}
