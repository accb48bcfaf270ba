using LockActors.Client;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Instances that share a Redis read it for each query, revoke and answer.</summary>
public sealed class SharedStoreTests : OneRedisTestBase
{
    private const string Lock = "lock:seen";

    private static readonly LockKey Key = "seen";

    public static TheoryData<LockMode> Modes => [LockMode.Exclusive, LockMode.Shared, LockMode.Semaphore];

    [RedisTheory]
    [MemberData(nameof(Modes))]
    public async Task Get_AtAnotherInstance_ShowsEachHolderAndEachEnd(LockMode mode)
    {
        var (holding, looking) = (Rig.Service(), Rig.Service());
        for (var round = 0; round < 3; round++)
        {
            Assert.Equal(LockState.Free, (await looking.GetAsync(Key)).State);
            var grant = await TakeAsync(holding, mode);

            var seen = await looking.GetAsync(Key);

            Assert.Equal(LockState.Held, seen.State);
            Assert.Equal(("ann", grant.Token, mode), (seen.Holder!.Name, seen.Holder.Token, seen.Holder.Mode));
            await holding.ReleaseAsync(grant);
            await Poll.UntilAsync(async () => !await Plain.KeyExistsAsync(Lock), "the end", LockRequests.Patience);
        }
    }

    [RedisFact]
    public async Task Get_OfPermitsInTwoInstances_ShowsBothEverywhere()
    {
        var (one, two, third) = (Rig.Service(), Rig.Service(), Rig.Service());
        await TakeAsync(one, LockMode.Semaphore);
        await TakeAsync(two, LockMode.Semaphore, permits: 3);

        await Assert.AllAsync([one, two, third], async instance => Assert.Equal(
            [1, 3], (await instance.GetAsync(Key)).Holders.Select(static holder => holder.Permits).Order()));
    }

    [RedisTheory]
    [MemberData(nameof(Modes))]
    public async Task Revoke_AtAnotherInstance_EndsAllHolders(LockMode mode)
    {
        var (one, two, revoking) = (Rig.Service(), Rig.Service(), Rig.Service());
        Assert.Equal(RevokeOutcome.NotHeld, await revoking.RevokeAsync(Key));
        var grant = await TakeAsync(one, mode);
        var last = mode == LockMode.Exclusive ? grant : await TakeAsync(two, mode);

        Assert.Equal(RevokeOutcome.NotHeld, await revoking.RevokeAsync(Key, new FencingToken(grant.Token.Value - 1)));
        Assert.Equal(RevokeOutcome.Revoked, await revoking.RevokeAsync(Key, last.Token));

        Assert.False(await Plain.KeyExistsAsync(Lock));
        Assert.Null((await one.GetAsync(Key)).Holder);
        Assert.Equal(RenewOutcome.Lost, (await one.RenewAsync(Key, grant.LeaseId, LockRequests.Ttl)).Outcome);
    }

    [RedisFact]
    public async Task RenewAndRelease_AtAnInstanceThatSawTheKeyFree_ReachTheLease()
    {
        var (one, two, third) = (Rig.Service(), Rig.Service(), Rig.Service());
        await two.GetAsync(Key);
        await third.GetAsync(Key);
        var grant = await one.TakeAsync(Key);

        Assert.Equal(RenewOutcome.Renewed, (await two.RenewAsync(Key, grant.LeaseId, LockRequests.Ttl)).Outcome);
        await third.ReleaseAsync(grant);
    }

    [RedisTheory]
    [MemberData(nameof(Modes))]
    public async Task Release_OfALeaseThatRedisHasNoMore_SaysSo(LockMode mode)
    {
        await using var client = new LockClient(Rig.Service());
        Assert.True(await (await client.AcquireAsync(Key, Options(mode))).ReleaseAsync());
        var handle = await client.AcquireAsync(Key, Options(mode));
        await Plain.KeyDeleteAsync(Lock);

        Assert.False(await handle.ReleaseAsync());
    }

    [RedisTheory]
    [MemberData(nameof(Modes))]
    public async Task Holder_ThatLostAndReleased_MayTakeTheLockAtOnce(LockMode mode)
    {
        var service = Rig.Service();
        await using var client = new LockClient(service);
        var handle = await client.AcquireAsync(Key, Options(mode));
        await Plain.KeyDeleteAsync(Lock);
        await service.GetAsync(Key);
        await Assert.ThrowsAsync<LockLostException>(() => handle.RenewAsync().AsTask());
        Assert.Null(await client.TryAcquireAsync(Key));

        await handle.DisposeAsync();

        await using var again = await client.TryAcquireAsync(Key);
        Assert.NotNull(again);
    }

    [RedisFact]
    public async Task Permits_InTwoInstances_HaveATokenEach_BelowTheFencingCounter()
    {
        ILockService[] instances = [Rig.Service(), Rig.Service()];
        var tokens = new List<long>();
        for (var i = 0; i < 80; i++)
        {
            var grant = await TakeAsync(instances[i % 2], LockMode.Semaphore);
            tokens.Add(grant.Token.Value);
            if (i > 1)
            {
                await instances[i % 2].ReleaseAsync(grant);
            }
        }

        Assert.Distinct(tokens);
        Assert.InRange(tokens.Max(), 1, FenceRecord.TokenOf((await Plain.StringGetAsync("{lock:seen}:fence"))!).Value);
    }

    [RedisFact]
    public async Task Permit_ThatIsReleasedBesideAnotherHolder_IsFreeForOtherInstancesAtOnce()
    {
        var (one, two) = (Rig.Service(), Rig.Service());
        await TakeAsync(one, LockMode.Semaphore, permits: 4);
        for (var i = 0; i < 10; i++)
        {
            var service = i % 2 == 0 ? one : two;
            var request = LockRequests.New() with { Mode = LockMode.Semaphore, Limit = 5 };

            var reply = await service.AcquireAsync(Key, request);

            Assert.Equal(LockOutcome.Granted, reply.Outcome);
            await service.ReleaseAsync(reply.Grant!);
        }
    }

    [RedisFact]
    public async Task Permits_ThatRedisLostAndGaveAway_AreLost()
    {
        var (one, two) = (Rig.Service(), Rig.Service());
        var first = await TakeAsync(one, LockMode.Semaphore);
        var second = await TakeAsync(two, LockMode.Semaphore, permits: 2);
        await Plain.ExecuteAsync("FLUSHALL");
        Assert.Equal(RenewOutcome.Renewed, (await one.RenewAsync(Key, first.LeaseId, 2 * LockRequests.Ttl)).Outcome);
        await TakeAsync(one, LockMode.Semaphore, permits: 4);

        Assert.Equal(RenewOutcome.Lost, (await two.RenewAsync(Key, second.LeaseId, 2 * LockRequests.Ttl)).Outcome);
    }

    private static AcquireOptions Options(LockMode mode) =>
        new() { Mode = mode, Limit = mode == LockMode.Semaphore ? 5 : 0, Ttl = LockRequests.Ttl };

    private static async Task<LockGrant> TakeAsync(ILockService service, LockMode mode, int permits = 1)
    {
        var reply = await service.AcquireAsync(Key, LockRequests.New(wait: LockRequests.Patience) with
        {
            Holder = HolderName.Parse("ann"),
            Mode = mode,
            Limit = Options(mode).Limit,
            Permits = permits,
        });
        Assert.Equal(LockOutcome.Granted, reply.Outcome);
        return reply.Grant!;
    }
}
