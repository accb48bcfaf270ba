using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>What lockctl does with an address that is unusual or mistyped.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StoreAddressTests
{
    [Theory]
    [InlineData("--store", "127.0.0.1,password=hush/Two=", "with its port")]
    [InlineData("--store", "127.0.0.1,password=hush.db", "with its port")]
    [InlineData("--store", "Host=127.0.0.1;Password=a/hush", "with its port")]
    [InlineData("--store", "me:hush/2@127.0.0.1:1", "there is no such file")]
    [InlineData("--store", "redis:/:hush@127.0.0.1:1", "there is no such file")]
    [InlineData("--store", "127.0.0.1:1,password=a,hush now", "a password cannot contain a comma")]
    [InlineData("--store", "\"redis://:hush@127.0.0.1:1\"", "quotation mark")]
    [InlineData("--json", "redis://:hush@127.0.0.1:1", "'(not shown)'")]
    [InlineData("--json", "--stor=127.0.0.1:1,password=hush", "did you mean '--store'?")]
    [InlineData("--server", "127.0.0.1:1,password=hush", "must be an address")]
    public async Task Address_ThatIsWrong_IsExplainedWithoutItsSecret(string option, string address, string cause)
    {
        var told = await Called.LockCtlAsync(null, "ls", option, address);

        Assert.DoesNotContain("hush", told.Output + told.Error, StringComparison.Ordinal);
        Assert.Contains(cause, told.Error, StringComparison.Ordinal);
    }

    [RedisTheory]
    [InlineData("unix://", ExitCodes.Ok, "")]
    [InlineData("!", ExitCodes.Ok, "")]
    [InlineData("", ExitCodes.NoServer, "write unix://")]
    public async Task UnixSocket_WorksOrIsExplained(string scheme, int code, string message)
    {
        await using var folder = new TempFolder();
        var socket = folder.PathOf("r.sock");
        await using var redis = await RedisServer.StartAsync(new() { ExtraArguments = ["--unixsocket", socket] });
        var address = scheme.Length == 0 ? socket : $"{scheme}{socket},{PatientRedis.Words}";

        var told = await Called.LockCtlAsync(null, "ls", "--store", address);

        Assert.Equal(code, told.Code);
        Assert.Contains(message, told.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\r", "a carriage return")]
    [InlineData(" ", "a space")]
    public async Task Path_WithTrailingWhiteSpace_IsRefusedBesideTheRealFile(string end, string name)
    {
        await using var folder = new TempFolder();
        var path = folder.PathOf("locks.db");
        await File.WriteAllBytesAsync(path, []);

        var refused = await Started.LockCtlAsync(null, "run", "--store", path + end, "k", "true");
        Assert.Equal((ExitCodes.NoServer, false), (refused.Code, File.Exists(path + end)));
        Assert.Contains($"ends with {name}", refused.Error, StringComparison.Ordinal);

        // Release 0.5 may have created it.
        await File.WriteAllBytesAsync(path + end, []);
        var warned = await Started.LockCtlAsync(null, "run", "--store", path + end, "k", "true");
        Assert.Equal(ExitCodes.Ok, warned.Code);
        Assert.Contains($"ends with {name}", warned.Error, StringComparison.Ordinal);
    }

    [RedisTheory]
    [InlineData("lock:\r", false, ExitCodes.Usage)]
    [InlineData("lock: ", false, ExitCodes.Usage)]
    [InlineData("lock: ", true, ExitCodes.Ok)]
    [InlineData("mine ", false, ExitCodes.Ok)]
    public async Task Prefix_WithTrailingWhiteSpace_IsRefusedIfOnlyTheOtherIsInUse(string prefix, bool isUsed, int code)
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.AskAsync(isUsed ? $"COPY {{lock:}}:server \"{{{prefix}}}:server\"" : "PING");
        string[] store = ["--store", $"{redis.EndPoint},{PatientRedis.Words}"];

        var told = await Started.LockCtlAsync(null, [.. store, "--key-prefix", prefix, "run", "k", "true"]);

        Assert.Equal(code, told.Code);
        Assert.Contains("ends with a", told.Error, StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task List_OfNamesThatAreNoLockKeys_CountsThem()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.AskAsync($"MSET \"lock:a\\tb\" 1 lock:a{new string('x', 600)} 1 lock:a{{b}} 1 lock:b% 1 lock:a 1");

        var told = await Called.LockCtlAsync(
            null, "ls", "--prefix", "a", "--store", $"{redis.EndPoint},{PatientRedis.Words}");

        Assert.Equal(ExitCodes.Ok, told.Code);
        Assert.Contains("not valid lock keys: 3\n", told.Error, StringComparison.Ordinal);
    }
}
