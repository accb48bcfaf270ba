using LockActors.TestKit;
using static LockActors.Grains.Tests.StoredHolders.ActorsOnOneStore;

namespace LockActors.Grains.Tests.StoredHolders;

/// <summary>The record of a shared lease's holders, in each store.</summary>
public sealed class HolderJournalTests
{
    public static TheoryData<StoreKind> Stores => [.. Enum.GetValues<StoreKind>()];

    [RedisTheory]
    [MemberData(nameof(Stores))]
    public async Task Activation_AfterManyChanges_KnowsExactlyTheHolders(StoreKind store)
    {
        await using var key = await StartAsync(store);
        var first = key.Activate();
        var leases = new List<LeaseId>();
        for (var i = 0; i < 12; i++)
        {
            leases.Add(await TakeAsync(first, Permit(4) with { Holder = $"worker {i} | é" }));
            if (i >= 3)
            {
                await first.ReleaseAsync(leases[i - 3]);
            }
        }

        var next = key.Activate();
        await TakeAsync(next, Permit(4) with { Holder = "new" });

        Assert.Null((await next.AcquireAsync(Permit(4))).Grant);
        Assert.Equal(
            ["new", "worker 10 | é", "worker 11 | é", "worker 9 | é"],
            (await next.DescribeAsync())!.Holders.Select(static each => each.Name).Order(StringComparer.Ordinal));
        Assert.Equal(RenewOutcome.Lost, await RenewAsync(next, leases[8]));
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, leases[9]));
    }

    [RedisTheory]
    [MemberData(nameof(Stores))]
    public async Task Activations_ThatOverlap_KeepEveryHolderAndTheLimit(StoreKind store)
    {
        await using var key = await StartAsync(store);
        var (first, second) = (key.Activate(), key.Activate());
        var one = await TakeAsync(first, Permit(2));
        await second.LoadAsync();
        var two = await TakeAsync(first, Permit(2));

        Assert.Null((await second.AcquireAsync(Permit(2))).Grant);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(first, one));
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(second, two));
        await first.ReleaseAsync(one);
        await second.ReleaseAsync(two);

        await TakeAsync(first, new() { Id = RequestId.New(), Ttl = Ttl });
    }

    [RedisTheory]
    [InlineData(StoreKind.Redis)]
    [InlineData(StoreKind.File)]
    [InlineData(StoreKind.GrainStorage)]
    public async Task Activations_ThatClaimTheSameId_KeepEveryHolderAndTheLimit(StoreKind store)
    {
        await using var key = await StartAsync(store);
        var one = await TakeAsync(key.Activate(), Permit(2));
        var (first, second) = (key.Activate(claim: 1 << 16), key.Activate(claim: 100 << 16));
        await second.LoadAsync();
        await TakeAsync(first, Permit(2));

        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(second, one));

        Assert.Null((await key.Activate().AcquireAsync(Permit(2))).Grant);
    }

    [RedisTheory]
    [InlineData(StoreKind.Redis, 102)]
    [InlineData(StoreKind.Redlock, 2)]
    public async Task Claim_SkipsVersions_ExceptOnAQuorum(StoreKind store, long version)
    {
        await using var key = await StartAsync(store);
        var lease = await TakeAsync(key.Activate(), Permit(2));
        var next = key.Activate(claim: 100 << 16);

        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, lease));

        // One master of a quorum may get the write after the reply.
        await Poll.UntilAsync(
            async () => (await key.Masters[0].GetAsync(RedisJournalTests.KeyOf(lease)))
                ?.EndsWith($" {version}\n", StringComparison.Ordinal) == true,
            $"version {version} of the journal",
            ApplicationCluster.Patience);
    }

    [RedisTheory]
    [MemberData(nameof(Stores))]
    public async Task Activation_ThatFoundTheLockFree_JoinsALeaseThatAnotherWroteSince(StoreKind store)
    {
        await using var key = await StartAsync(store);
        var second = key.Activate();
        await second.LoadAsync();
        var one = await TakeAsync(key.Activate(), Permit(2));

        await TakeAsync(second, Permit(2));

        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(second, one));
    }

    [RedisTheory]
    [MemberData(nameof(Stores))]
    public async Task Journal_AfterAnEarlierReleaseHasUsedTheLease_IsNotTrusted(StoreKind store)
    {
        await using var key = await StartAsync(store);
        var read = new LockRequest { Id = RequestId.New(), Mode = LockMode.Shared, Ttl = Ttl };
        var recorded = await TakeAsync(key.Activate(), read);
        var earlier = key.Activate(recordsHolders: false);
        await earlier.LoadAsync();
        var unrecorded = await TakeAsync(earlier, read with { Id = RequestId.New() });
        var next = key.Activate();

        Assert.True((await next.ReleaseAsync(recorded)).StaysHeldFor > TimeSpan.Zero);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, unrecorded));
    }

    [RedisTheory]
    [MemberData(nameof(Stores))]
    public async Task Name_OfAResumedExclusiveLock_IsStored(StoreKind store)
    {
        await using var key = await StartAsync(store);
        var first = key.Activate();
        var lease = await TakeAsync(first, new() { Id = RequestId.New(), Ttl = Ttl, Holder = "cart" });

        await first.ResumeAsync(new(lease, Ttl) { Holder = "payment" });

        // One master of a quorum may get the write after the reply.
        await Poll.UntilAsync(
            async () => (await key.Activate().DescribeAsync())!.Holder!.Name == "payment",
            "the new name",
            ApplicationCluster.Patience);
    }

    [RedisTheory]
    [InlineData(StoreKind.Redis)]
    [InlineData(StoreKind.File)]
    public async Task Activation_BesideAnotherCluster_GetsItsOwnHoldersAndTheirTokens(StoreKind store)
    {
        await using var key = await StartAsync(store);
        var first = key.Activate();
        await TakeAsync(key.Activate(service: 2), Permit(2));
        var request = Permit(2);
        var granted = (await first.AcquireAsync(request)).Grant!;
        var next = key.Activate();

        var again = (await next.AcquireAsync(request)).Grant!;

        Assert.Equal((granted.LeaseId, granted.Token), (again.LeaseId, again.Token));
        Assert.Null((await next.AcquireAsync(Permit(2))).Grant);
    }

    [Fact]
    public async Task Semaphore_WithMoreHoldersThanARowHasRoomFor_KeepsThemAllAfterACrash()
    {
        await using var key = await StartAsync(StoreKind.GrainStorage);
        var first = key.Activate();
        var leases = new List<LeaseId>();
        while (leases.Count < 600)
        {
            leases.Add(await TakeAsync(first, Permit(1000) with { Holder = new string('€', HolderName.MaxLength) }));
        }

        var next = key.Activate();

        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(next, leases[^1]));
        Assert.True((await next.ReleaseAsync(leases[0])).StaysHeldFor > TimeSpan.Zero);
    }
}
