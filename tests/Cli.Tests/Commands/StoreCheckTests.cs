using System.Text.Json.Nodes;
using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>The findings of the store check in <c>lockctl status</c>.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StoreCheckTests
{
    [RedisTheory]
    [InlineData("noeviction", "info", ExitCodes.Ok)]
    [InlineData("volatile-lru", "warning", ExitCodes.UnfitStore)]
    public async Task Status_ListsTheFindings_AndFailsForThemOnlyIfStrict(string policy, string level, int code)
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.AskAsync($"CONFIG SET maxmemory 1gb maxmemory-policy {policy}");
        var store = $"{redis.EndPoint},{PatientRedis.Words}";

        var plain = await Called.LockCtlAsync(null, "status", "--store", store);
        var strict = await Called.LockCtlAsync(null, "status", "--store", store, "--strict", "--json");

        Assert.Equal((ExitCodes.Ok, "", code), (plain.Code, plain.Error, strict.Code));
        Assert.Matches($"\n{level} +eviction +Redis .*{policy}", plain.Output);
        Assert.Contains(
            JsonNode.Parse(strict.Output)!["findings"]!.AsArray(),
            one => $"{one!["level"]} {one["subject"]}" == $"{level} eviction");
    }

    /// <summary>Release 0.5 was silent, and cron mails every line.</summary>
    [RedisFact]
    public async Task Run_OnARedisThatMayEvict_NamesTheVariableThatTurnsTheWarningOff()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.AskAsync("CONFIG SET maxmemory 1gb maxmemory-policy volatile-lru");
        string[] run = ["run", "k", "--store", $"{redis.EndPoint},{PatientRedis.Words}", "--"];

        // The check runs in the background, so the first command lasts until its warning has appeared.
        using var warned = Started.LockCtlBehind(["sh", "-c", "exec \"$@\" 2>&1", "sh"], null, [.. run, "cat"]);
        await warned.ReadUntilAsync("set LOCKCTL_ALLOW_EVICTION=1");
        warned.CloseInput();
        await warned.ExitCodeAsync();
        using var silent = Started.LockCtlBehind(["env", "LOCKCTL_ALLOW_EVICTION=1"], null, [.. run, "true"]);

        Assert.Equal((ExitCodes.Ok, ""), (await silent.ExitCodeAsync(), await silent.Error));
    }

    [RedisFact]
    public async Task Strict_ForAUserThatMayLockButNotList_Passes()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.AskAsync("ACL SETUSER default -scan");
        var store = $"{redis.EndPoint},{PatientRedis.Words}";

        var strict = await Called.LockCtlAsync(null, "status", "--store", store, "--strict", "--json");

        Assert.Equal(ExitCodes.Ok, strict.Code);
        Assert.Null(JsonNode.Parse(strict.Output)!["problem"]);
        Assert.Contains("the locks are not counted", strict.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Strict_WithAServerThatReportsNoCheck_SaysSo()
    {
        await using var server = await Server.StartAsync();

        var told = await Called.LockCtlAsync(server.Address, "status", "--strict");

        Assert.Equal(ExitCodes.Ok, told.Code);
        Assert.Contains("reports no store check", told.Error, StringComparison.Ordinal);
    }
}
