using System.Net;
using LockActors.Silo.Cluster;
using LockActors.Silo.Settings;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using StackExchange.Redis;

namespace LockActors.Silo.Tests;

/// <summary>Silos that find each other in Redis and keep their leases there.</summary>
public sealed class ClusterTests
{
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(10);

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Stop_OfOneSilo_LeavesItsLeasesToTheOthers()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var first = await StartAsync(redis);
        await using var second = await StartAsync(redis);
        var request = new LockRequest { Id = RequestId.New(), Ttl = Ttl };
        var leases = new Dictionary<LockKey, LeaseId>();
        for (var i = 0; i < 16; i++)
        {
            LockKey key = $"k{i}";
            leases[key] = (await first.Service.AcquireAsync(key, request)).Grant!.LeaseId;
        }

        await first.StopAsync();

        foreach (var (key, lease) in leases)
        {
            // On a busy machine Redis may answer too late. That is no loss, and a holder asks again.
            var renewed = RenewOutcome.Unavailable;
            await Poll.UntilAsync(
                async () => (renewed = (await second.Service.RenewAsync(key, lease, Ttl)).Outcome)
                    != RenewOutcome.Unavailable,
                "an answer",
                ChildProcess.Patience);
            Assert.Equal(RenewOutcome.Renewed, renewed);
        }

        await Poll.UntilAsync(
            async () => await second.AskAsync("/v1/cluster") is (HttpStatusCode.OK, var members)
                && !members.Contains($":{first.SiloPort}:", StringComparison.Ordinal),
            "a cluster that does not miss the silo",
            ChildProcess.Patience);
    }

    [RedisFact]
    public async Task Ready_WhileTheStoreIsAway_SaysSoAndComesBack()
    {
        await using var clustering = await RedisServer.StartAsync();
        await using var store = await RedisServer.StartAsync();
        await using var silo = await StartAsync(clustering, store);

        await store.KillAsync();

        await FailingAsync(1);
        await silo.IsNotReadyForItsStoreAsync(store.EndPoint);
        Assert.Equal(HttpStatusCode.OK, (await silo.AskAsync("/health/live")).Status);
        await store.RestartAsync(keepData: false);
        await silo.IsReadyAsync();
        await FailingAsync(0);

        Task FailingAsync(int count) => Poll.UntilAsync(
            () => silo.Gauge.Measure().Sum(static check => check.Value) == count, "the gauge", ChildProcess.Patience);
    }

    [RedisFact]
    public async Task MembershipTable_ThatCannotBeRead_ShowsInAGaugeWhileTheSiloStaysReady()
    {
        await using var clustering = await RedisServer.StartAsync();
        await using var store = await RedisServer.StartAsync();
        await using var silo = await StartAsync(clustering, store);
        var gauge = silo.Services.GetServices<IHostedService>().OfType<MembershipTableGauge>().Single();

        await clustering.AskAsync("ACL SETUSER default resetkeys");

        await Poll.UntilAsync(() => gauge.Measure() == 1, "the outage", ChildProcess.Patience);
        await silo.IsReadyAsync();
        await clustering.AskAsync("ACL SETUSER default allkeys");
        await Poll.UntilAsync(() => gauge.Measure() == 0, "the recovery", ChildProcess.Patience);
    }

    [RedisFact]
    public async Task Ready_WhileTheStoreIsFull_SaysSoAndAWaitThatEndsThenIsUnavailable()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var silo = await StartAsync(redis);
        await using var plain = await ConnectionMultiplexer.ConnectAsync($"{redis.EndPoint},allowAdmin=true");
        await plain.GetDatabase().StringSetAsync("ballast", new string('x', 1 << 20));
        await plain.GetDatabase().ExecuteAsync("CONFIG", "SET", "maxmemory", "1mb");

        await silo.IsNotReadyForItsStoreAsync("OOM command not allowed");
        var reply = await silo.Service.AcquireAsync(
            "free", new LockRequest { Id = RequestId.New(), Wait = TimeSpan.FromSeconds(1) });
        Assert.Equal(LockOutcome.Unavailable, reply.Outcome);
        Assert.Contains("OOM command not allowed", reply.Cause, StringComparison.Ordinal);

        await plain.GetDatabase().ExecuteAsync("CONFIG", "SET", "maxmemory", "0");
        await silo.IsReadyAsync();
    }

    private static Task<RunningSilo> StartAsync(RedisServer clustering, RedisServer? store = null) =>
        RunningSilo.StartAsync(
            new SiloSettings { Clustering = ClusteringKind.Redis, Redis = clustering.EndPoint },
            new StoreSettings { Kind = LeaseStoreKind.Redis, Masters = [(store ?? clustering).EndPoint] });
}
