using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A restart is safe only if no held lock depends on one master.</summary>
public sealed class RestartCheckTests
{
    private static readonly string Lease = Some.Lease(1).Reveal();

    /// <param name="minutes">The remaining time of the key on each master, or 0 where it is missing.</param>
    [RedisTheory]
    [InlineData(true, new[] { 8, 8, 0 }, "lacks")]
    [InlineData(true, new[] { 8, 8, 5 }, "lacks")]
    [InlineData(true, new[] { 8, 8, 0, 0, 8 }, "lacks")]
    [InlineData(true, new[] { 0, 0, 8 }, "still has")]
    [InlineData(true, new[] { 8, 8, 0, 8, 8 }, null)]
    [InlineData(false, new[] { 8, 8, 0 }, "lacks")]
    [InlineData(false, new[] { 0, 0, 8 }, null)]
    [InlineData(false, new[] { 60, 60, 0 }, null)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task WhyNoRestart_ComparesTheKeysOfAllMasters(bool isOwn, int[] minutes, string? reason)
    {
        await using var rig = await QuorumRig.StartAsync(minutes.Length);
        var now = TimeProvider.System.GetUtcNow();
        foreach (var (server, left) in rig.Servers.Zip(minutes))
        {
            await server.AskAsync($"SET lock:k {Lease} PXAT {now.AddMinutes(left).ToUnixTimeMilliseconds()}");
            await server.AskAsync(isOwn ? $"SET {{lock:k}}:fence 7|7|{Lease}|{Lease}||holder" : "PING");
        }

        await rig.Store(QuorumRig.Excluding).UntilReasonsAsync(reasons => reason is null
            ? reasons.Count == 0
            : reasons.Any(one => one.StartsWith($"{rig.Servers[2].EndPoint} {reason}", StringComparison.Ordinal)));
    }

    /// <summary>A script of release 0.8 must not wait for ever.</summary>
    [RedisFact]
    public async Task WhyNoRestart_WhereScanIsForbidden_SaysSoAndJudgesOnlyTheMasters()
    {
        await using var rig = await QuorumRig.StartAsync();
        await Task.WhenAll(rig.Servers.Select(static server => server.AskAsync("ACL SETUSER default -scan")));
        var operations = rig.Store(QuorumRig.Excluding).Operations();
        List<string> causes = [];

        await Poll.UntilAsync(
            async () => await operations.WhyNoRestartAsync(causes.Add) is [], "no reason", LockRequests.Patience);

        Assert.Equal(3, causes.Count(static cause => cause.Contains("add +scan")));
    }

    [RedisTheory]
    [InlineData("ACL SETUSER default resetkeys ~lock:[^k]* ~{lock:[^k]*", true)]
    [InlineData("HSET {lock:k}:fence item 1", false)]
    public async Task WhyNoRestart_WithAKeyThatItCanNeverRead_DoesNotWaitForIt(string command, bool isReported)
    {
        await using var rig = await QuorumRig.StartAsync();
        await Task.WhenAll(rig.Servers.Select(static server => server.AskAsync($"SET lock:k {Lease} EX 480")));
        await Task.WhenAll(rig.Servers.Select(server => server.AskAsync(command)));
        var operations = rig.Store(QuorumRig.Excluding).Operations();
        List<string> causes = [];

        await Poll.UntilAsync(
            async () => await operations.WhyNoRestartAsync(causes.Add) is [], "no reason", LockRequests.Patience);

        Assert.Equal(isReported, causes.Exists(static cause => cause.Contains("such as 'k'")));
    }

    [RedisFact]
    public async Task WhyNoRestart_BesideDataOfTheApplication_DoesNotDownloadIt()
    {
        const int Size = 20_000_000;
        await using var rig = await QuorumRig.StartAsync();
        await rig.Server.AskAsync($"SETRANGE lock:picture {Size} x");
        await rig.Server.AskAsync("EXPIRE lock:picture 480");

        await rig.Store(QuorumRig.Excluding).UntilSafeToRestartAsync();

        var sent = await (await rig.PlainAsync()).ScriptEvaluateAsync(
            "return tonumber(string.match(redis.call('INFO', 'stats'), 'total_net_output_bytes:(%d+)'))");
        Assert.InRange((long)sent, 1, Size);
    }

    [RedisFact]
    public async Task WhyNoRestart_WhileProcessesCompeteForLocks_FindsNoReason()
    {
        await using var rig = await QuorumRig.StartAsync();
        var services = Enumerable.Range(0, 3).Select(_ => rig.Service(QuorumRig.Excluding)).ToList();
        await Task.WhenAll(services.Select(static (service, at) => service.TakeAsync($"held/{at}")));
        var safe = rig.Store(QuorumRig.Excluding).UntilSafeToRestartAsync();

        await Task.WhenAll(services.Select(async service =>
        {
            for (var i = 0; !safe.IsCompleted; i++)
            {
                if ((await service.TryAsync($"busy/{i % 3}")).Grant is { } grant)
                {
                    await service.ReleaseAsync(grant);
                }
            }
        }));

        await safe;
    }
}
