using System.Text.Json.Nodes;
using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>lockctl wait, on real masters.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class WaitTests
{
    [RedisFact]
    public async Task Wait_OnNewMasters_NamesEachOnce_AndEndsAfterInit()
    {
        await using var quorum = await Quorum.StartAsync();
        var waiting = Called.Begin(null, ["wait", "--json", .. quorum.Store]);
        await Poll.UntilAsync(
            () => waiting.Said.AsSpan().Count("has no vote") >= 3, "a reason for each master", Started.Patience);
        Assert.False(waiting.HasEnded);

        await quorum.InitAsync();

        var told = await waiting.EndAsync();
        Assert.Equal((ExitCodes.Ok, """{"status":"safe","reasons":[]}"""), (told.Code, told.Output.Trim()));
        Assert.Equal(3, told.Error.AsSpan().Count("has no vote"));
        Assert.Contains("no master shows a process with the key prefix 'lock:'", told.Error, StringComparison.Ordinal);
    }

    [RedisTheory]
    [InlineData("exclude")]
    [InlineData("allow")]
    public async Task Wait_ForARestartedMaster_TimesOut_WithTheMaxTtlOfTheQuorum(string young)
    {
        await using var quorum = await Quorum.StartAsync();
        await quorum.InitAsync();
        await quorum.RecordMaxTtlAsync();
        await quorum[1].RestartAsync(keepData: false);
        await quorum.LockCtlAsync("status");

        var told = await quorum.LockCtlAsync("wait", "--timeout", "0", "--json", "--redis-young", young);

        var answer = JsonNode.Parse(told.Output)!;
        Assert.Equal((ExitCodes.NotAcquired, "timedOut"), (told.Code, $"{answer["status"]}"));
        var reason = $"{Assert.Single(answer["reasons"]!.AsArray())}";
        Assert.Matches($"^{quorum[1].EndPoint} has no vote.* 2 ?h", reason);
        Assert.Equal([$"lockctl: {reason}", "lockctl: it is not yet safe to restart a master"], LinesOf(told.Error));
    }

    [RedisFact]
    public async Task Wait_WithAnotherMaxTtl_Warns()
    {
        await using var quorum = await Quorum.StartAsync();
        await quorum.InitAsync();
        await quorum.RecordMaxTtlAsync();

        var told = await quorum.LockCtlAsync("wait", "--max-ttl", "1m");

        Assert.Contains("MaxTtl", told.Error, StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Wait_WithCatchUp_OutlastsAnOutage_AndCopiesTheLeases()
    {
        await using var quorum = await Quorum.StartAsync();
        await quorum.InitAsync();
        await quorum[0].AskAsync("SET lock:k holder EX 600");
        await quorum[1].AskAsync("SET lock:k holder EX 600");
        await quorum[2].KillAsync();
        var waiting = Called.Begin(null, ["wait", "--redis-young", "catch-up", .. quorum.Store]);
        await Poll.UntilAsync(
            () => waiting.Said.Contains($"lockctl: {quorum[2].EndPoint}", StringComparison.Ordinal),
            "the outage",
            Started.Patience);

        await quorum[2].RestartAsync(keepData: false);

        var told = await waiting.EndAsync();
        Assert.Equal((ExitCodes.Ok, "safe to restart one master"), (told.Code, told.Output.Trim()));
        Assert.Contains("1", await quorum[2].AskAsync("EXISTS lock:k"), StringComparison.Ordinal);
    }

    private static string[] LinesOf(string text) =>
        text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
