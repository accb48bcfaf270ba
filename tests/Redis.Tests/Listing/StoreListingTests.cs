using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Lists of the locks on one Redis, or on a quorum.</summary>
public abstract class StoreListingTests(int masters) : StoreListingSuite
{
    private RedisRig? _rig;

    protected override bool HasQueueAndReaders => masters == 1;

    private RedisRig Rig => _rig ?? throw new SkipException(RedisServer.WhyMissing);

    public override async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is null)
        {
            _rig = await RedisRig.StartAsync(masters);
        }
    }

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await (_rig?.DisposeAsync() ?? default);
    }

    [SkippableFact]
    public async Task List_OfThirdPartyKeys_HasTheirTimeLeftAndNeverTheirValues()
    {
        await OnAllAsync("SET lock:plain SECRET PX 600000", "SET lock:endless SECRET", "SET other SECRET PX 600000");

        var page = await Rig.Service().ListAsync(new LockQuery { IncludeStore = true });

        Assert.Equal(["endless", "plain"], page.Locks.Select(static found => found.Key.Value));
        Assert.All(page.Locks, static found => Assert.Equal(LockState.HeldOutside, found.State));
        Assert.Equal(TimeSpan.MaxValue, page.Locks[0].HeldOutsideFor);
        Assert.InRange(page.Locks[1].HeldOutsideFor!.Value.TotalMinutes, 5, 10);
        Assert.DoesNotContain(
            "SECRET", System.Text.Json.JsonSerializer.Serialize(Wire.LockItemPage.Of(page)), StringComparison.Ordinal);
    }

    [SkippableFact]
    public async Task List_InSmallPages_ReadsEachLockAboutOnce()
    {
        const int Locks = 200;
        await OnAllAsync($"MSET {string.Join(' ', Enumerable.Range(0, Locks).Select(static at => $"lock:{at} 1"))}");
        var service = Rig.Service();
        var listed = 0;

        for (var after = ""; after is not null;)
        {
            var page = await service.ListAsync(new LockQuery { IncludeStore = true, Limit = 20, After = after });
            listed += page.Locks.Count;
            after = page.Next;
        }

        Assert.Equal(Locks, listed);
        Assert.InRange((await CommandCounts.ReadAsync(await Rig.PlainAsync())).Of("pttl"), Locks, Locks + 10);
    }

    [SkippableTheory]
    [InlineData("", "a*[b]x", "aXbx", "report")]
    [InlineData("a*[b]", "x")]
    public async Task List_WithAKeyPrefix_TakesItLiterallyAndLeavesOutData(string prefix, params string[] expected)
    {
        await OnAllAsync(
            "SET a*[b]x 1 EX 600", "SET aXbx 1 EX 600", "SET report 1 EX 600", "SET data 1", "SET {x}:fence 1 EX 600");

        var page = await Rig.Service(options => options with { KeyPrefix = prefix })
            .ListAsync(new LockQuery { IncludeStore = true });

        Assert.Equal(expected, page.Locks.Select(static found => found.Key.Value));
    }

    [SkippableFact]
    public async Task DeleteThirdPartyKey_DeletesOnlyStringsThatAreNoLease()
    {
        await OnAllAsync("SET lock:plain SECRET", "HSET lock:hash a b");
        var store = Rig.Store();
        var service = Rig.Service(store);
        var grant = await service.TakeAsync("lease");
        await Rig.UntilAllVotedAsync(service, grant);
        if (HasQueueAndReaders)
        {
            Assert.True((await service.AcquireAsync("read", LockRequests.In(LockMode.Shared))).IsGranted);
            Assert.True((await service.AcquireAsync("permit", LockRequests.In(LockMode.Semaphore))).IsGranted);
        }

        var keys = ((IHasThirdPartyKeys)store).ThirdPartyKeys;
        string[] names = ["plain", "hash", "lease", "read", "permit", "free"];
        var deleted = await Task.WhenAll(names.Select(name => keys.DeleteAsync(name)));

        Assert.Equal([true, false, false, false, false, false], deleted);
        Assert.True((await service.TryAsync("plain")).IsGranted);
    }

    [SkippableFact]
    public async Task List_WithoutTheRightToScan_NamesItAndKeepsItsOwnLocks()
    {
        var service = Rig.Service();
        await service.TakeAsync("own");
        await OnAllAsync("ACL SETUSER default -scan");

        var page = await service.ListAsync(new LockQuery { IncludeStore = true });

        Assert.Equal("own", Assert.Single(page.Locks).Key.Value);
        Assert.Contains("may not run SCAN; add +scan", page.StoreProblem, StringComparison.Ordinal);
    }

    [SkippableFact]
    public async Task List_AsMastersGoDown_IsCompleteWhileAMajorityAnswers()
    {
        var holder = Rig.Service();
        await Rig.UntilAllVotedAsync(holder, await holder.TakeAsync("k"));
        var service = Rig.Service(RedisRig.Hurried);
        var query = new LockQuery { IncludeStore = true };
        await service.ListAsync(query);
        await Task.WhenAll(Rig.Servers.Take(masters / 2).Select(static server => server.KillAsync()));

        var withMajority = await service.ListAsync(query);
        await Rig.Servers[^1].KillAsync();
        var without = await service.ListAsync(query);

        Assert.Equal((1, null), (withMajority.Locks.Count, withMajority.StoreProblem));
        Assert.Contains(Rig.Servers[^1].EndPoint, without.StoreProblem, StringComparison.Ordinal);
    }

    [SkippableFact]
    public async Task List_AfterAHealthCheck_ShowsNoProbe()
    {
        var store = Rig.Store();
        Assert.Null(await store.CheckAsync("lockactors/health"));

        Assert.Empty((await Rig.Service(store).ListAsync(new LockQuery { IncludeStore = true })).Locks);
    }

    protected override ILeaseStore OpenStore() => Rig.Store();

    private async Task OnAllAsync(params string[] commands)
    {
        foreach (var command in commands)
        {
            await Task.WhenAll(Rig.Servers.Select(server => server.AskAsync(command)));
        }
    }

    public sealed class OnOneRedis() : StoreListingTests(1);

    [Trait(TestLength.Name, TestLength.Medium)]
    public sealed class OnAQuorum() : StoreListingTests(3);
}
