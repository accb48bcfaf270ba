using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Lists of a Redis with many keys, or with several shards.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class LargeScanTests
{
    private static readonly LockQuery All = new() { IncludeStore = true, Limit = LockQuery.MaxLimit };

    [RedisFact]
    public async Task List_OfALargeRedis_ScansInStepsOnceAndReadsTheCurrentLocks()
    {
        await using var rig = await RedisRig.StartAsync();
        var plain = await rig.PlainAsync();
        await plain.ScriptEvaluateAsync("for i = 1, 20000 do redis.call('SET', '{lock:' .. i .. '}:fence', i) end");
        var holder = rig.Service();
        var released = await holder.TakeAsync("released");
        await holder.TakeAsync("stuck");
        var reader = new StoreReader(((IListableLeaseStore)rig.Store()).Listing, new TickingClock());

        var first = await reader.ListAsync(All, default);
        var statistics = await rig.Server.AskAsync("INFO commandstats");
        await holder.ReleaseAsync(released);
        await rig.Server.AskAsync("ACL SETUSER default -scan");
        var second = await reader.ListAsync(All, default);

        Assert.Equal((2, null), (first.Locks.Count, first.StoreScanAge));
        Assert.Matches(@"cmdstat_scan:calls=(9\d|1[01]\d),", statistics);
        Assert.DoesNotContain("cmdstat_keys", statistics, StringComparison.Ordinal);
        Assert.Equal([LockState.Free, LockState.Held], second.Locks.Select(static found => found.State));
        Assert.Null(second.StoreProblem);
        Assert.NotNull(second.StoreScanAge);
    }

    [RedisFact]
    public async Task List_OfACluster_CoversEveryShardAndNamesOneThatFails()
    {
        await using var cluster = await RedisCluster.StartAsync();
        await using var rig = new RedisRig { Servers = [] };
        var holder = rig.Service(OnCluster);
        string[] keys = [.. Enumerable.Range(10, 30).Select(static number => $"k{number}")];
        await Task.WhenAll(keys.Select(key => holder.TakeAsync(key)));
        var service = rig.Service(OnCluster);

        var whole = await service.ListAsync(All);
        await cluster.Servers[1].AskAsync("ACL SETUSER default -scan");
        var partial = await service.ListAsync(All);

        Assert.Equal(keys, whole.Locks.Select(static found => found.Key.Value));
        Assert.Null(whole.StoreProblem);
        Assert.InRange(partial.Locks.Count, 1, keys.Length - 1);
        Assert.StartsWith($"the shard {cluster.Servers[1].EndPoint}: ", partial.StoreProblem, StringComparison.Ordinal);

        RedisLeaseOptions OnCluster(RedisLeaseOptions options) =>
            options with { Masters = [$"{cluster.ConnectionString},{PatientRedis.Words}"] };
    }

    [RedisFact]
    public async Task List_OfAClusterWithAMasterThatIsDeclaredFailed_SaysThatItsSlotsAreMissing()
    {
        await using var cluster = await RedisCluster.StartAsync();
        await using var rig = new RedisRig { Servers = [] };
        foreach (var server in cluster.Servers)
        {
            await server.AskAsync("CONFIG SET cluster-require-full-coverage no");
            await server.AskAsync("CONFIG SET cluster-node-timeout 500");
        }

        await cluster.Servers[2].KillAsync();
        await Poll.UntilAsync(
            async () => (await cluster.Servers[0].AskAsync("CLUSTER NODES"))
                .Contains(",fail ", StringComparison.Ordinal),
            "a master that is declared failed",
            LockRequests.Patience);

        // Connecting takes its whole time limit, because a node is down. On a busy machine that may be too short.
        string? problem = null;
        await Poll.UntilAsync(
            async () =>
            {
                var service = rig.Service(
                    options => options with { Masters = [$"{cluster.ConnectionString},connectTimeout=1000"] });
                problem = (await service.ListAsync(All)).StoreProblem;
                return problem?.StartsWith(cluster.ConnectionString, StringComparison.Ordinal) != true;
            },
            "a connection",
            LockRequests.Patience);

        Assert.Matches(@"\d+ of 16384 hash slots have no master", problem);
    }

    /// <summary>Moves on by one step each time that it is read, so a scan takes the same time on every machine.
    /// </summary>
    private sealed class TickingClock : TimeProvider
    {
        private long _readings;

        public override long GetTimestamp() => Interlocked.Increment(ref _readings) * TimestampFrequency;
    }
}
