using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>Commands without --ttl, where the server or the store does not allow the default of 30 s.</summary>
public sealed class DefaultTtlTests
{
    [Fact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Commands_OnAServer_FitItsLimit()
    {
        await using var server = await Server.StartAsync("--Limits:MaxTtl", "20s");

        var acquired = await Called.LockCtlAsync(server.Address, "acquire", "a");
        Assert.Equal((ExitCodes.Ok, ""), (acquired.Code, acquired.Error));
        var lease = acquired.Output.Split('\n')[0].Split('=')[1];

        string[][] commands = [["renew", "a", "--lease", lease], ["run", "b", "--", "true"], ["bench", "--time", "0"]];
        foreach (var command in commands)
        {
            Assert.Equal(ExitCodes.Ok, (await Started.LockCtlAsync(server.Address, command)).Code);
        }
    }

    [Theory]
    [InlineData("acquire", "k", "--ttl", "30s")]
    [InlineData("run", "k", "--ttl", "30s", "--", "true")]
    public async Task Command_WithATtlAboveTheLimit_NamesTheFlag(params string[] command)
    {
        await using var server = await Server.StartAsync("--Limits:MaxTtl", "20s");

        var run = await Called.LockCtlAsync(server.Address, command);

        Assert.Equal(
            (ExitCodes.Usage, "lockctl: The time to live (--ttl) is 30s; it must be 100ms to 20s.\n"),
            (run.Code, run.Error));
    }

    [RedisFact]
    public async Task Run_OnAStore_FitsItsLimit()
    {
        await using var redis = await RedisServer.StartAsync();
        string[] store = ["--store", $"{redis.EndPoint},{PatientRedis.Words}", "--redis-young", "allow"];

        var run = await Started.LockCtlAsync(null, [.. store, "--max-ttl", "20s", "run", "k", "true"]);

        Assert.Equal(ExitCodes.Ok, run.Code);
    }
}
