using System.Text.Json;
using LockActors.Silo.Settings;
using LockActors.TestKit;

namespace LockActors.Silo.Tests;

/// <summary>What <c>/v1/cluster</c> of a server tells of its Redis masters.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StoreMasterStatusTests : IAsyncLifetime
{
    private readonly List<RedisServer> _servers = [];
    private RunningSilo? _silo;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await (_silo?.DisposeAsync() ?? ValueTask.CompletedTask);
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    [RedisFact]
    public async Task Cluster_WithOneMaster_ShowsItsLatencyAndItsVote()
    {
        await StartAsync(1, LeaseStoreKind.Redis);

        var cluster = await LookAsync(up: 1);

        var master = Assert.Single(MastersOf(cluster));
        Assert.Equal("redis", cluster.GetProperty("store").GetString());
        Assert.Equal(_servers[0].EndPoint, master.GetProperty("endPoint").GetString());
        Assert.True(master.GetProperty("votes").GetBoolean());
        Assert.False(master.TryGetProperty("votesInMs", out _));
        Assert.True(master.GetProperty("latencyMs").GetDouble() > 0);
    }

    [RedisFact]
    public async Task Cluster_WithAQuorum_ShowsWhichIsYoungHangsOrIsDown()
    {
        var begun = TimeProvider.System.GetTimestamp();
        await StartAsync(3, LeaseStoreKind.Redlock);
        var young = await LookAsync(up: 3);
        var passed = TimeProvider.System.GetElapsedTime(begun).TotalMilliseconds;

        await _servers[1].FreezeAsync();
        await _servers[2].KillAsync();
        var left = await LookAsync(up: 1);

        Assert.Equal("redlock", young.GetProperty("store").GetString());
        Assert.All(MastersOf(young), master =>
        {
            Assert.False(master.GetProperty("votes").GetBoolean());
            Assert.True(master.GetProperty("latencyMs").GetDouble() > 0);

            // Redis tells its age in whole seconds, so it may be younger; and it grows until the answer is read.
            var age = master.GetProperty("runTimeMs").GetDouble() + master.GetProperty("votesInMs").GetDouble();
            Assert.InRange(age - LockLimits.Default.MaxTtl.TotalMilliseconds, -10_000, 2_000 + passed);
        });
        Assert.True(MastersOf(left)[0].GetProperty("up").GetBoolean());
        Assert.Equal(
            _servers.Skip(1).Select(server =>
                $$"""{"endPoint":"{{server.EndPoint}}","up":false,"readOnly":false,"votes":false,"""
                + "\"catchingUp\":false}"),
            MastersOf(left).Skip(1).Select(master => master.GetRawText()));
    }

    private async Task StartAsync(int masters, LeaseStoreKind kind)
    {
        for (var i = 0; i < masters; i++)
        {
            _servers.Add(await RedisServer.StartAsync());
        }

        // Masters that have just started do not vote, so a quorum is not ready.
        _silo = await RunningSilo.StartUnreadyAsync(
            new SiloSettings(),
            new StoreSettings { Kind = kind, Masters = [.. _servers.Select(server => server.EndPoint)] });
    }

    /// <summary>The answer once so many masters are up: the server connects when it is first asked.</summary>
    private async Task<JsonElement> LookAsync(int up)
    {
        JsonElement cluster = default;
        await Poll.UntilAsync(
            async () =>
            {
                cluster = JsonSerializer.Deserialize<JsonElement>((await _silo!.AskAsync("/v1/cluster")).Body);
                return MastersOf(cluster).Count(master => master.GetProperty("up").GetBoolean()) == up;
            },
            $"{up} masters to be up",
            ChildProcess.Patience);
        return cluster;
    }

    private static List<JsonElement> MastersOf(JsonElement cluster) =>
        [.. cluster.GetProperty("masters").EnumerateArray()];
}
