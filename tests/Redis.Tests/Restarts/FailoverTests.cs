using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A replica becomes the master. Each service stands for a process.</summary>
public sealed class FailoverTests : FailoverTestBase
{
    private const string Lock = "lock:takeover";
    private static readonly LockKey Key = "takeover";

    /// <summary><c>WAIT</c> says how many replicas have a lease, not that this one has.</summary>
    [RedisFact]
    public async Task Failover_ToAReplicaOlderThanAnyLease_HasAGracePeriodAlsoWithReplicas()
    {
        var second = TimeSpan.FromSeconds(1);
        await Poll.UntilAsync(
            async () => !(await Pair.Replica.AskAsync("INFO server"))
                .Contains("uptime_in_seconds:0", StringComparison.Ordinal),
            "an old replica",
            LockRequests.Patience);
        await SwitchOverAsync();
        await Pair.UntilCaughtUpAsync();
        var asked = TimeProvider.System.GetTimestamp();

        await Rig.Store(options => Over(options, replicas: 1) with { MaxTtl = second }).WarmAsync();

        Assert.InRange(TimeProvider.System.GetElapsedTime(asked), second * 0.99, TimeSpan.MaxValue);
    }

    /// <summary>It has not restarted, and no word of the master in between has reached it.</summary>
    [RedisFact]
    public async Task Failover_ToAnEarlierMaster_HasAGracePeriod()
    {
        await SwitchOverAsync();
        await SwitchOverAsync();

        var reply = await Rig.Store(options => Over(options, replicas: 0)).PlaceAsync(Key, LeaseWrites.Of(1));

        Assert.Contains("(GracePeriod)", reply.Cause, StringComparison.Ordinal);
    }

    /// <summary>Leases travel as the moment of their end: they are over there, and their fences are not.</summary>
    [RedisTheory]
    [InlineData(LockMode.Exclusive, 1)]
    [InlineData(LockMode.Shared, 0)]
    [InlineData(LockMode.Semaphore, 0)]
    public async Task Failover_ToAReplicaWhoseClockIsAhead_HasItsLeasesRestored(LockMode mode, int replicas)
    {
        var holders = new List<(LocalLockService Service, LockGrant Grant)>();
        while (holders.Count < (mode == LockMode.Exclusive ? 1 : 2))
        {
            var service = Rig.Service(options => Over(options, replicas));
            holders.Add((service, (await service.AcquireAsync(Key, LockRequests.In(mode))).Grant!));
        }

        await Pair.UntilCaughtUpAsync();
        await Pair.FailOverAsync(first: $"DEL {Lock}");
        Address.LeadTo(Pair.Master);

        await UntilPutBackAsync();
        if (replicas > 0)
        {
            await Pair.RestartReplicaAsync();
        }

        await Task.WhenAll(holders.Select(static holder => holder.Service.RenewSoonAsync(holder.Grant)));
        if (mode == LockMode.Semaphore)
        {
            Assert.Matches(@"^permits2:\w+ \d+ 1\b.*;\w+ \d+ 1\b", await Pair.Master.AskAsync($"GET {Lock}"));
        }
    }

    [RedisTheory]
    [InlineData(false, 0, YoungMasters.Exclude)]
    [InlineData(false, 1, YoungMasters.Allow)]
    [InlineData(true, 1, YoungMasters.Exclude)]
    public async Task Master_ThatIsAReplicaNowAndKeepsItsConnections_IsLeft(
        bool namesBoth, int replicas, YoungMasters young)
    {
        var service = Rig.Service(
            options => Over(options, replicas, namesBoth ? Pair.EndPoints : null) with { YoungMasters = young });
        var grant = await service.TakeAsync(Key);

        await SwitchOverAsync();

        await service.RenewSoonAsync(grant);
        Assert.Equal(grant.LeaseId.Reveal(), await Pair.Master.AskAsync($"GET {Lock}"));
    }

    /// <summary>Its next renewal may come after the grace period.</summary>
    [RedisFact]
    public async Task Holder_ThatWritesNothing_NoticesTheFailover()
    {
        await Rig.Service(options => Over(options, replicas: 0) with { Masters = [Address.EndPoint] })
            .TakeSoonAsync(Key, 2 * LockRequests.Patience);

        await Pair.SwitchOverAsync();
        await Pair.Master.AskAsync($"DEL {Lock}");
        Address.LeadTo(Pair.Master);

        await UntilPutBackAsync();

        // As if the connection had ended before the lease arrived.
        await Pair.Master.AskAsync($"DEL {Lock}");
        await Pair.Master.AskAsync("CLIENT KILL USER default");
        await UntilPutBackAsync();
    }

    /// <summary>The grace period shows that the call has reached the new master.</summary>
    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Master_ThatWasDemotedWhileTheProcessWasIdle_DoesNotFailItsNextGrant(bool namesBoth)
    {
        var store = (RedisLeaseStore)Rig.Store(options => Over(options, 0, namesBoth ? Pair.EndPoints : null));
        await store.PlaceAsync(Key, LeaseWrites.Of(1));
        await Poll.UntilAsync(
            () => store.Grace!.Monitor.Periods.All[0].IsUnwatched, "a skipped poll", LockRequests.Patience);

        await SwitchOverAsync();

        Assert.Contains("(GracePeriod)", (await store.PlaceAsync(Key, LeaseWrites.Of(2))).Cause);
        Assert.Contains(
            store.Grace!.Monitor.Periods.All[0].Marker.Split(' ')[0], await Pair.Master.AskAsync("INFO server"));
    }

    /// <summary>The client library's own check would come after a minute.</summary>
    [RedisTheory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Replica_ThatIsPromotedBesideItsMaster_StopsTheGrants(bool isIdle, bool forbidsMarker)
    {
        if (forbidsMarker)
        {
            await Pair.Master.AskAsync($"ACL SETUSER default resetkeys ~{Lock} ~{{{Lock}}}:* ~[^{{]*");
        }

        var store = (RedisLeaseStore)Rig.Store(
            options => Over(options, replicas: 0) with { Masters = [$"{Pair.EndPoints},{PatientRedis.Words}"] });
        store.MayHaveForgotten += isIdle ? null : static () => { };
        await store.PlaceAsync(Key, LeaseWrites.Of(1));
        var grace = store.Grace!.Monitor.Periods.All[0];
        Assert.Equal(forbidsMarker, grace.Marker.Length == 0);
        await Poll.UntilAsync(() => !isIdle || grace.IsUnwatched, "a skipped poll", LockRequests.Patience);

        await Pair.Replica.AskAsync("REPLICAOF NO ONE");

        await Poll.UntilAsync(
            async () => (await store.PlaceAsync(Key, LeaseWrites.Of(2))).Cause?.Contains("several masters") == true,
            "the refusal",
            LockRequests.Patience / 2);
        await Pair.Master.AskAsync("ACL SETUSER default allkeys");
    }

    [RedisFact]
    public async Task Master_OfAQuorum_ThatIsAReplicaNow_IsLeft()
    {
        await using var other = await RedisRig.StartWithForeignKeysAsync();
        var service = other.Service(
            options => options with { Masters = [.. options.Masters, .. Over(options, replicas: 0).Masters] });
        await service.TakeSoonAsync("before");

        await SwitchOverAsync();

        await service.TakeSoonAsync(Key);
    }

    /// <summary>What waits for replicas has connections of its own, which are made when they are needed.</summary>
    [RedisFact]
    public async Task LeaseWrite_ByANewConnection_WhileTheFirstLeadsToTheOldMaster_WaitsForTheGracePeriod()
    {
        await using var store = (RedisLeaseStore)RedisLeaseStores.Create(
            Over(new RedisLeaseOptions { CommandTimeout = TimeSpan.FromSeconds(20) }, replicas: 1));
        await store.LoadAsync(Key);
        Assert.False(await store.Grace!.IsInGracePeriodAsync(Lock, LockRequests.Patience));
        await SwitchOverAsync();
        await Rig.Store(options => Over(options, replicas: 0)).LoadAsync("teaches the script");

        await store.PlaceAsync(Key, LeaseWrites.Of(1));

        Assert.Equal("0", await Pair.Master.AskAsync($"EXISTS {Lock}"));
    }

    private Task UntilPutBackAsync() => Poll.UntilAsync(
        async () => await Pair.Master.AskAsync($"EXISTS {Lock}") == "1", "the lease", LockRequests.Patience / 2);

    private async Task SwitchOverAsync()
    {
        await Pair.SwitchOverAsync();
        Address.LeadTo(Pair.Master);
    }

    /// <summary>The client library's own probe of the servers is switched off.</summary>
    private RedisLeaseOptions Over(RedisLeaseOptions options, int replicas, string? addresses = null) => options with
    {
        Masters = [$"{addresses ?? Address.EndPoint},{PatientRedis.Words},connectTimeout=10000,configCheckSeconds=0"],
        YoungMasters = YoungMasters.Exclude,
        GracePeriod = LockRequests.Patience,
        Replicas = replicas,
    };
}
