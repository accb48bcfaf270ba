using System.Collections.Concurrent;
using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A store reports each data loss before it grants again, so that a silo can extend the grace period for
/// itself and for all other processes.</summary>
public sealed class DataLossReportTests
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    private readonly ConcurrentQueue<(DataLoss Loss, GraceExtension Extension)> _reported = new();

    private (DataLoss Loss, GraceExtension Extension) Last => _reported.Last();

    [RedisFact]
    public async Task Extension_ThatIsNotAnnounced_StopsOnlyTheGrantsOfItsProcess()
    {
        await using var rig = await RedisRig.StartAsync();
        var store = await WatchAsync(rig, rig.Server.EndPoint);
        await rig.FlushAsync();

        var waiting = rig.Service(store).AcquireAsync("own", LockRequests.New(wait: Long)).AsTask();
        await Poll.UntilAsync(() => !_reported.IsEmpty, "the report", LockRequests.Patience);
        await rig.Service(Store(rig, rig.Server.EndPoint)).TakeSoonAsync("other");

        Assert.False(Last.Loss.IsFirstContact);
        Assert.False(waiting.IsCompleted);
        Last.Extension.Dispose();
        Assert.Equal(LockOutcome.Granted, (await waiting.Soon()).Outcome);
    }

    /// <summary>The lease may have been revoked by a process that has yet to notice the loss.</summary>
    [RedisFact]
    public async Task ReadLease_ThatIsRestored_AdmitsAReaderOnlyAfterTheGracePeriod()
    {
        await using var rig = await RedisRig.StartAsync();
        var service = rig.Service(await WatchAsync(rig, rig.Server.EndPoint));
        var first = (await service.AcquireAsync("k", Reader(Long))).Grant!;
        await rig.FlushAsync();
        Assert.Equal(RenewOutcome.Renewed, (await service.RenewAsync("k", first.LeaseId, first.Ttl)).Outcome);

        var refused = await service.AcquireAsync("k", Reader(TimeSpan.Zero));
        var waiting = service.AcquireAsync("k", Reader(Long)).AsTask();
        Last.Extension.Dispose();

        Assert.Equal(LockOutcome.Unavailable, refused.Outcome);
        Assert.Equal(first.Token, (await waiting.Soon()).Grant!.Token);

        static LockRequest Reader(TimeSpan wait) => LockRequests.New(wait: wait) with { Mode = LockMode.Shared };
    }

    /// <summary>The new master still has the lease, but may lack the write with which a standby has ended it.</summary>
    [RedisFact]
    public async Task ReadLease_ThatAnUnprobedServerExtends_AdmitsNoReaderIfItIsANewMaster()
    {
        await using var rig = await RedisRig.StartAsync();
        var store = await WatchAsync(rig, rig.Server.EndPoint);
        var service = rig.Service(store);
        var reader = LockRequests.New() with { Mode = LockMode.Shared, Ttl = TimeSpan.FromMinutes(1) };
        await service.AcquireAsync("k", reader);
        await rig.Server.AskAsync("DEL {lock:}:server");
        ((RedisLeaseStore)store).Grace!.Monitor.Periods.Of("lock:k").Invalidate();

        var reply = await service.AcquireAsync("k", reader with { Id = RequestId.New(), Ttl = 5 * reader.Ttl });

        Assert.Equal(LockOutcome.Unavailable, reply.Outcome);
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Extension_ThatIsAnnounced_StopsTheGrantsOfAllProcesses()
    {
        await using var rig = await RedisRig.StartAsync();
        var store = await WatchAsync(rig, rig.Server.EndPoint);

        await rig.FlushAsync();

        await AssertExtendedAsync(rig, store, rig.Server.EndPoint, "k");
        Last.Extension.Dispose();
        await rig.Service(Store(rig, rig.Server.EndPoint)).TakeSoonAsync("k");
    }

    [RedisFact]
    public async Task Extension_ThatIsCertain_OutlastsItsProcess()
    {
        await using var rig = await RedisRig.StartAsync();
        var detector = (await WatchAsync(rig, rig.Server.EndPoint)).Find<IDetectsDataLoss>()!;
        await rig.FlushAsync();
        Assert.True(await detector.ProbeAsync("k"));
        var end = TimeProvider.System.Monotonic() + Long;

        Last.Extension.Announce(end, end);
        Assert.True(await detector.ProbeAsync("k"));
        Last.Extension.Dispose();

        var left = await (await rig.PlainAsync()).KeyTimeToLiveAsync("{lock:}:restoring");
        Assert.InRange(left ?? default, Long / 2, Long);
        var reply = await rig.Service(Store(rig, rig.Server.EndPoint)).TryAsync("k");
        Assert.Contains("event 1037", reply.Cause, StringComparison.Ordinal);
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Extension_AfterASentinelFailover_StopsTheGrantsOfAllProcesses()
    {
        await using var redis = await RedisSentinel.StartAsync();
        await using var rig = new RedisRig { Servers = [] };
        await redis.UntilReplicatedAsync();
        var store = await WatchAsync(rig, redis.ConnectionString);
        await redis.UntilReplicatedAsync();

        await redis.FailOverAsync();

        await AssertExtendedAsync(rig, store, redis.ConnectionString, "k");
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Extension_AfterALossOfOneShard_StopsOnlyTheGrantsOfThatShard()
    {
        await using var redis = await RedisCluster.StartAsync(masters: 2);
        await using var rig = new RedisRig { Servers = [] };
        var keys = new LockKey[2];
        for (var number = 0; keys.Contains(default); number++)
        {
            keys[await redis.OwnerOfAsync($"lock:key/{number}")] = $"key/{number}";
        }

        var store = await WatchAsync(rig, redis.ConnectionString, keys);

        await redis.Servers[1].AskAsync("FLUSHALL");

        await AssertExtendedAsync(rig, store, redis.ConnectionString, keys[1]);
        await rig.Service(store).TakeSoonAsync(keys[0]);
    }

    [RedisFact]
    public async Task FirstContact_IsReportedOnlyByTheProcessThatWritesTheMarker()
    {
        await using var rig = await RedisRig.StartAsync();
        await rig.FlushAsync();
        List<DataLoss> losses = [];

        foreach (var process in Enumerable.Range(0, 2).Select(_ => Store(rig, rig.Server.EndPoint)))
        {
            var detector = process.Find<IDetectsDataLoss>()!;
            await Poll.UntilAsync(() => detector.ProbeAsync("k").AsTask(), "a probe", LockRequests.Patience);
            detector.DataLost += losses.Add;
            Assert.True(Assert.Single(losses).IsFirstContact);
        }
    }

    [RedisFact]
    public async Task FirstContact_WhenTheReplyWithTheNewMarkerIsLost_IsStillReported()
    {
        await using var rig = await RedisRig.StartAsync();
        await rig.FlushAsync();
        await using var relay = new MarkerDroppingRelay(rig.Server);
        var detector = Store(rig, relay.EndPoint).Find<IDetectsDataLoss>()!;
        List<DataLoss> losses = [];

        await Poll.UntilAsync(() => detector.ProbeAsync("k").AsTask(), "a probe", LockRequests.Patience);

        detector.DataLost += losses.Add;
        Assert.True(relay.HasDropped);
        Assert.True(Assert.Single(losses).IsFirstContact);
    }

    /// <summary>The first silo of a new cluster would otherwise refuse to be a standby for some seconds.</summary>
    [RedisFact]
    public async Task FirstContact_AfterTheGracePeriodOfTheServer_ConcernsOnlyListenersWithData()
    {
        await using var rig = await RedisRig.StartAsync();
        await Poll.UntilAsync(
            async () => !(await rig.Server.AskAsync("INFO server")).Contains(
                "uptime_in_seconds:0", StringComparison.Ordinal),
            "an uptime that exceeds the grace period",
            LockRequests.Patience);
        await rig.FlushAsync();
        var store = Store(rig, rig.Server.EndPoint);
        var detector = store.Find<IDetectsDataLoss>()!;
        Listener idle = new(HasDataToRestore: false), holding = new(HasDataToRestore: true);
        detector.DataLost += static loss => loss.Extend(TimeProvider.System);
        store.MayHaveForgotten += idle.OnDataLoss;
        store.MayHaveForgotten += holding.OnDataLoss;

        await Poll.UntilAsync(
            async () => await detector.ProbeAsync("k") && holding.WasTold, "the report", LockRequests.Patience);

        Assert.False(idle.WasTold);
    }

    [RedisFact]
    public async Task Loss_DuringAnExtension_SupersedesTheEarlierOne()
    {
        await using var rig = await RedisRig.StartAsync();
        var detector = (await WatchAsync(rig, rig.Server.EndPoint)).Find<IDetectsDataLoss>()!;
        await rig.FlushAsync();
        Assert.True(await detector.ProbeAsync("k"));
        var first = Last.Loss;

        await rig.Server.RestartAsync(keepData: false);

        await Poll.UntilAsync(() => Last.Loss != first, "the second report", LockRequests.Patience);
        Assert.True(first.IsSuperseded);
        Assert.False(await detector.ReachesAsync(first.ServerId));
    }

    [Theory]
    [InlineData(0, YoungMasters.Exclude)]
    [InlineData(3, YoungMasters.Allow)]
    public async Task Store_WithoutAGracePeriod_ReportsNoLoss(int seconds, YoungMasters young)
    {
        var store = RedisLeaseStores.Create(
            new() { Masters = ["127.0.0.1:1"], GracePeriod = TimeSpan.FromSeconds(seconds), YoungMasters = young });
        await using var owned = (IAsyncDisposable)store;

        Assert.Null(store.Find<IDetectsDataLoss>());
    }

    private static ILeaseStore Store(RedisRig rig, string address) => rig.Store(options => options with
    {
        Masters = [$"{address},{PatientRedis.Words}"],
        YoungMasters = YoungMasters.Exclude,
        GracePeriod = TimeSpan.FromMilliseconds(1),
    });

    /// <summary>Creates a store that knows its servers, and extends the grace period of each later loss.</summary>
    private async Task<ILeaseStore> WatchAsync(RedisRig rig, string address, params LockKey[] keys)
    {
        var store = Store(rig, address);
        var service = rig.Service(store);
        foreach (var key in keys.DefaultIfEmpty("before"))
        {
            await service.ReleaseAsync(await service.TakeSoonAsync(key));
        }

        store.Find<IDetectsDataLoss>()!.DataLost += loss =>
        {
            if (!loss.IsFirstContact)
            {
                _reported.Enqueue((loss, loss.Extend(TimeProvider.System)));
            }
        };
        return store;
    }

    private async Task AssertExtendedAsync(RedisRig rig, ILeaseStore store, string address, LockKey key)
    {
        await Poll.UntilAsync(() => !_reported.IsEmpty, "the report", LockRequests.Patience);
        Last.Extension.Announce(TimeSpan.MinValue, TimeProvider.System.Monotonic() + Long);
        var other = Store(rig, address);
        foreach (var detector in new[] { other, store }.Select(static each => each.Find<IDetectsDataLoss>()!))
        {
            await Poll.UntilAsync(
                () => detector.ReachesAsync(Last.Loss.ServerId).AsTask(), "the new server", LockRequests.Patience);
        }

        Assert.True(await other.Find<IDetectsDataLoss>()!.ProbeAsync(key));
        foreach (var process in new[] { other, store })
        {
            var reply = await rig.Service(process).TryAsync(key);
            Assert.Contains("(GracePeriod)", reply.Cause, StringComparison.Ordinal);
        }
    }

    private sealed record Listener(bool HasDataToRestore) : IDataLossListener
    {
        public bool WasTold { get; private set; }

        public void OnDataLoss() => WasTold = true;
    }
}
