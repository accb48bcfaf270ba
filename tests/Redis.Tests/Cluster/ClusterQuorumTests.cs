using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Redis.Tests;

/// <summary>A Redis Cluster is one master of a Redlock quorum.</summary>
public sealed class ClusterQuorumTests(ClusterQuorumTests.ThreeClusters clusters)
    : IClassFixture<ClusterQuorumTests.ThreeClusters>
{
    [RedisFact]
    public async Task Quorum_OfThreeClusters_GrantsEachLockOnce()
    {
        await using var rig = new RedisRig { Servers = [] };
        var service = rig.Service(options => On(options, clusters.All.Select(static one => one.Servers[0])));
        var other = rig.Service(options => On(options, clusters.All.Select(static one => one.Servers[^1])));

        foreach (var key in new[] { "a", "b", "c", "d" })
        {
            await service.TakeSoonAsync(key);
            Assert.False((await other.TryAsync(key)).IsGranted);
        }
    }

    [RedisFact]
    public async Task Quorum_OfTwoNodesOfOneCluster_HasOneVote()
    {
        await using var rig = new RedisRig { Servers = [] };
        using var log = new LogLines(LogLevel.Error);
        var service = rig.Service(rig.Store(options => On(options, clusters.All[0].Servers), log: log));

        Assert.False((await service.TryAsync("twice")).IsGranted);
        await Poll.UntilAsync(
            () => log.All.Any(static line => line.Contains("is the same server", StringComparison.Ordinal)),
            "the duplicate to be logged",
            LockRequests.Patience);
    }

    [RedisFact]
    public async Task Cluster_WhoseShardRestarts_LosesItsVote()
    {
        var clock = new SimClock();
        var cluster = clusters.All[1];
        using var log = new LogLines(LogLevel.Error);
        var options = On(new RedisLeaseOptions(), [cluster.Servers[0]]);
        var members = new QuorumMembers(
            options.MaxTtl, new MaxTtlRecord(options, new ReportedFindings(log)),
            new LineupRecorder(options, TimeProvider.System));
        await using var master = new RedisMaster(options.Sources(clock)[0], options, clock, log, members);
        await UntilAsync(VoterStatus.Young);
        clock.Advance(options.MaxTtl);
        await UntilAsync(VoterStatus.Voter);

        await cluster.Servers[1].RestartWithItsFolderAsync();

        await UntilAsync(VoterStatus.Young);

        Task UntilAsync(VoterStatus status) => Poll.UntilAsync(
            async () =>
            {
                var found = await ((QuorumGuard)master.Guard!).GetStatusAsync(LockRequests.Patience);

                // A probe that failed is repeated after a second.
                clock.Advance(found == VoterStatus.Unknown ? 1 : 0);
                return found == status;
            },
            $"{status}",
            LockRequests.Patience);
    }

    [Theory]
    [InlineData("redis_mode:cluster", true)]
    [InlineData("server_mode:cluster", true)]
    [InlineData("server_mode:standalone", false)]
    public void Info_OfRedisOrValkey_ShowsAClusterNode(string line, bool expected) =>
        Assert.Equal(expected, new ServerInfo($"# Server\r\n{line}\r\n").IsClusterNode);

    private static RedisLeaseOptions On(RedisLeaseOptions options, IEnumerable<RedisServer> nodes) =>
        options with { Masters = [.. nodes.Select(static node => $"{node.EndPoint},{PatientRedis.Words}")] };

    public sealed class ThreeClusters : IAsyncLifetime
    {
        public IReadOnlyList<RedisCluster> All { get; private set; } = [];

        public async Task InitializeAsync() => All = RedisServer.WhyMissing is null
            ? await Task.WhenAll(RedisCluster.StartAsync(2), RedisCluster.StartAsync(2), RedisCluster.StartAsync(1))
            : [];

        public Task DisposeAsync() => Task.WhenAll(All.Select(static cluster => cluster.DisposeAsync().AsTask()));
    }
}
