using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Sentinels that started from an old file name a master of the past.</summary>
public sealed class StaleSentinelTests
{
    /// <summary>The user of earlier releases may not ask for the epoch: then most Sentinels decide.</summary>
    [RedisTheory]
    [InlineData(2, "")]
    [InlineData(1, "-sentinel|master")]
    public async Task Sentinels_ThatDisagree_LeadToTheNewestMaster(int stale, string rule)
    {
        await using var rig = await RedisRig.StartAsync(2);
        await using var sentinels = new RedisRig
        {
            Servers = await Task.WhenAll(Enumerable.Range(0, 3).Select(at => StartAsync(epoch: at < stale ? 0 : 1))),
        };
        var addresses = string.Join(',', sentinels.Servers.Select(static sentinel => sentinel.EndPoint));
        var service = rig.Service(options => options with
        {
            Masters = [$"{addresses},serviceName=locks,sentinelUser=asks,sentinelPassword=ask,{PatientRedis.Words}"],
        });

        await service.TakeAsync("stale");

        Assert.Equal("1", await rig.Servers[1].AskAsync("EXISTS lock:stale"));

        Task<RedisServer> StartAsync(int epoch) => RedisServer.StartAsync(new RedisServerOptions
        {
            ConfigurationFile =
                $"""
                sentinel monitor locks 127.0.0.1 {rig.Servers[epoch].Port} 3
                sentinel config-epoch locks {epoch}
                {AccessRuleTests.DocumentedOfSentinel.Replace("PASSWORD", "ask", StringComparison.Ordinal)} {rule}
                """,
            ExtraArguments = ["--sentinel"],
        });
    }
}
