using LockActors.Actors;
using LockActors.TestKit;
using static LockActors.Grains.Tests.StoredHolders.ActorsOnOneStore;

namespace LockActors.Grains.Tests.StoredHolders;

/// <summary>Every built-in store records that the holder of an exclusive lease is done.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StoredDoneMarkTests
{
    public static TheoryData<StoreKind, bool> StoresWithAndWithoutScope
    {
        get
        {
            TheoryData<StoreKind, bool> cases = [];
            foreach (var store in Enum.GetValues<StoreKind>())
            {
                cases.Add(store, false);
                cases.Add(store, true);
            }

            return cases;
        }
    }

    /// <summary>The grain gets the call late, because it was paused while its standby served the repeated call.
    /// </summary>
    [RedisTheory]
    [MemberData(nameof(StoresWithAndWithoutScope))]
    public async Task LetExpire_AtTheStandbyAndThenAtTheGrain_IsStored_AndKeepsTheLease(StoreKind store, bool hasScope)
    {
        await using var key = await StartAsync(store);
        var (grain, standby) = (key.Activate(), key.Activate());
        var request = new LockRequest
        {
            Id = RequestId.New(),
            Ttl = Ttl,
            ReentrancyScope = hasScope ? ReentrancyScope.New() : default,
        };
        var lease = await TakeAsync(grain, request);
        var observer = key.Activate();

        foreach (var activation in new[] { standby, grain })
        {
            Assert.Equal(LetExpireOutcome.Noted, await activation.LetExpireAsync(lease, request.Id, default));
            await Poll.UntilAsync(() => IsMarkedAsync(key.LastTable.Store, request.Id), "the mark", Ttl);
            Assert.Equal(RenewOutcome.Renewed, await RenewAsync(activation, lease));
        }

        Assert.True(await IsMarkedAsync(key.LastTable.Store, request.Id));
        Assert.Equal(ReleaseOutcome.Released, (await observer.ReleaseAsync(lease, request.Id)).Outcome);
        Assert.NotEqual(lease, await TakeAsync(key.Activate(), new() { Id = RequestId.New(), Ttl = Ttl }));
    }

    private static async Task<bool> IsMarkedAsync(ILeaseStore store, RequestId hold) =>
        (await store.LoadAsync("k")).Leases is [var lease] && lease.IsMarkedDone(hold);
}
