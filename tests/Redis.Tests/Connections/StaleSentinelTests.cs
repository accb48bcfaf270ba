using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>A Sentinel's answer may name a former master, because it started from an old file or because a failover
/// came after the answer.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed partial class StaleSentinelTests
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

    /// <summary>The failover closes only open connections, and this one is opened afterwards.</summary>
    [RedisFact]
    public async Task Lookup_ThatWaitsForAHangingSentinelDuringAFailover_FindsTheNewMaster()
    {
        await using var rig = await RedisRig.StartAsync(2);
        var watching = new RedisServerOptions
        {
            ConfigurationFile = $"sentinel monitor locks 127.0.0.1 {rig.Servers[0].Port} 3\n",
            ExtraArguments = ["--sentinel"],
        };
        await using var prompt = await RedisServer.StartAsync(watching);
        await using var hanging = await RedisServer.StartAsync(watching);
        var hello = $"127.0.0.1,{hanging.Port},{await hanging.AskAsync("SENTINEL MYID")},1";
        var options = ConfigurationOptions.Parse(
            $"{prompt.EndPoint},{hanging.EndPoint},serviceName=locks,{PatientRedis.Words},connectTimeout=120000");
        SentinelTunnel.Install(options);
        await using var tunnel = (SentinelTunnel)options.Tunnel!;
        await using var open = await ConnectionMultiplexer.ConnectAsync(options);
        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        open.ConnectionFailed += (_, _) => closed.TrySetResult();

        await hanging.FreezeAsync();
        var commands = await CommandsOfAsync(prompt);
        var lookup = tunnel.GetSocketConnectEndpointAsync(options.EndPoints[0], default).AsTask();

        // A lookup is two commands, and each poll is one more.
        await Poll.UntilAsync(
            async () => await CommandsOfAsync(prompt) >= ++commands + 2, "the first answer", LockRequests.Patience);
        await prompt.AskAsync($"PUBLISH __sentinel__:hello {hello},locks,127.0.0.1,{rig.Servers[1].Port},1");
        await closed.Task.Soon();
        await hanging.KillAsync();

        Assert.Equal(IPEndPoint.Parse(rig.Servers[1].EndPoint), await lookup.Soon());
    }

    private static async Task<int> CommandsOfAsync(RedisServer server) => int.Parse(
        CommandCount().Match(await server.AskAsync("INFO stats")).Groups[1].Value, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"total_commands_processed:(\d+)")]
    private static partial Regex CommandCount();
}
