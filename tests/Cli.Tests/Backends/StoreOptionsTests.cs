using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>How lockctl chooses between a server and a store, and what it says when it cannot use one.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StoreOptionsTests
{
    private const string Nowhere = "redis://:hush@127.0.0.1:1";

    [Theory]
    [InlineData("watch needs a lock server, and --store names a store", "watch", "--store", Nowhere)]
    [InlineData("acquire needs a lock server", "acquire", "k", "--store", Nowhere)]
    [InlineData("bench needs a lock server", "bench", "--store", Nowhere)]
    [InlineData("--server and --store cannot be combined", "ls", "--store", Nowhere, "--server", "http://a")]
    [InlineData("--key-prefix needs --store", "ls", "--key-prefix", "x")]
    [InlineData("write redis://cache for a Redis, or ./cache for", "run", "--store", "cache", "k", "true")]
    [InlineData("--store takes redis://HOST:PORT", "ls", "--store", "postgres://a:hush@b")]
    [InlineData("--store takes redis://HOST:PORT", "ls", "--store", "a.db", "--store", "b.db")]
    [InlineData("--store names 127.0.0.1:1 twice", "ls", "--store", Nowhere, "--store", Nowhere)]
    [InlineData("--key-prefix is '{'", "ls", "--store", Nowhere, "--key-prefix", "{")]
    [InlineData("are for Redis, and --store names a file", "ls", "--store", "a.db", "--key-prefix", "x")]
    [InlineData("--max-ttl takes a time of at least 1s", "ls", "--store", Nowhere, "--max-ttl", "0")]
    [InlineData("--redis-young takes exclude, catch-up or allow", "ls", "--store", Nowhere, "--redis-young", "1")]
    [InlineData(
        "set a prefix, or set --redis-young to exclude",
        "ls", "--store", "127.0.0.1:1,127.0.0.1:2,127.0.0.1:3", "--key-prefix", "", "--redis-young", "catch-up")]
    [InlineData("--third-party needs --store", "revoke", "k", "--reason", "r", "--third-party")]
    [InlineData(
        "--scope and LOCK_SCOPE need a lock server",
        "run", "--store", Nowhere, "--scope", "7c9e6679-7425-40de-944b-e07fc1f90ae7", "k", "true")]
    public async Task Options_ThatCannotWork_AreRefusedWithoutAPassword(string message, params string[] args)
    {
        var told = await Called.LockCtlAsync(null, args);

        Assert.Equal(ExitCodes.Usage, told.Code);
        Assert.Contains(message, told.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", told.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ls")]
    [InlineData("status")]
    [InlineData("show", "k")]
    [InlineData("revoke", "k", "--reason", "test")]
    [InlineData("run", "k", "true")]
    public async Task Command_WhoseRedisIsDown_SaysSoWithTheCodeOfAServer(params string[] args)
    {
        var told = await Called.LockCtlAsync(null, ["--store", Nowhere, .. args]);

        Assert.Equal(ExitCodes.NoServer, told.Code);
        Assert.Contains("127.0.0.1:1: ", told.Output + told.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", told.Output + told.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task List_OfAFileThatIsMissing_DoesNotCreateIt()
    {
        await using var folder = new TempFolder();
        var path = folder.PathOf("typo.db");

        var told = await Called.Begin(null, ["ls"], variables: ("LOCKACTORS_STORE", path)).EndAsync();

        Assert.Equal(ExitCodes.NoServer, told.Code);
        Assert.Contains($"{path}: there is no such file", told.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(path));
    }

    [Fact]
    public async Task Run_InAFolderThatIsMissing_DoesNotCreateIt()
    {
        await using var folder = new TempFolder();
        var typo = folder.PathOf("typo");

        var told = await Started.LockCtlAsync(null, "run", "--store", Path.Combine(typo, "locks.db"), "k", "true");

        Assert.Equal(ExitCodes.NoServer, told.Code);
        Assert.Contains("its folder does not exist", told.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(typo));
    }

    [RedisFact]
    public async Task Status_OfARedisThatAnswersButRunsNoScript_IsReachableAndNotReady()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.AskAsync("ACL SETUSER default -evalsha");

        var told = await Called.LockCtlAsync(null, "status", "--store", $"{redis.EndPoint},{PatientRedis.Words}");

        Assert.Equal(ExitCodes.NoServer, told.Code);
        Assert.Matches(@"state +not ready: store \(.*NOPERM", told.Output);
    }

    [Fact]
    public async Task Variable_OfAStoreBesideThatOfAServer_IsIgnored()
    {
        await using var server = await Server.StartAsync();

        var told = await Called.Begin(server.Address, ["ls"], variables: ("LOCKACTORS_STORE", Nowhere)).EndAsync();

        Assert.Equal((ExitCodes.Ok, ""), (told.Code, told.Error));
    }

    [Fact]
    public async Task Run_WithoutASeparator_StillPassesTheOptionsOfStoresToItsCommand()
    {
        await using var server = await Server.StartAsync();

        var told = await Started.LockCtlAsync(server.Address, "run", "passes", "echo", "--store", "s3", "--max-ttl=");

        Assert.Equal((ExitCodes.Ok, "--store s3 --max-ttl=\n", ""), told);
    }

    [RedisFact]
    public async Task Run_WithATtlAboveMaxTtl_IsRefusedWithTheLimit()
    {
        await using var redis = await RedisServer.StartAsync();
        string[] store = ["--store", $"{redis.EndPoint},{PatientRedis.Words}", "--max-ttl", "2m"];

        var told = await Started.LockCtlAsync(null, [.. store, "run", "k", "--ttl", "3m", "true"]);

        Assert.Equal(ExitCodes.Usage, told.Code);
        Assert.Contains("is 3m; it must be 100ms to 2m", told.Error, StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Key_OfAThirdParty_IsListedWithoutItsValueAndDeletedOnlyWhenAsked()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.AskAsync("FLUSHALL");
        await redis.AskAsync("SET report SECRET EX 500");
        string[] store = ["--store", $"{redis.EndPoint},{PatientRedis.Words}", "--key-prefix="];

        var list = await Called.LockCtlAsync(null, [.. store, "ls"]);
        var kept = await Called.LockCtlAsync(null, [.. store, "revoke", "report", "--reason", "test"]);
        var deleted = await Called.LockCtlAsync(null, [.. store, "revoke", "report", "--reason", "r", "--third-party"]);

        Assert.Matches(@"\nreport +heldOutside +- +- +\dm\d+s +0 +- +- +-\n$", list.Output);
        Assert.Equal((ExitCodes.Lost, "not held\n"), (kept.Code, kept.Output));
        Assert.Equal("lockctl: a third-party client holds 'report'; --third-party deletes its key\n", kept.Error);
        Assert.Equal((ExitCodes.Ok, "revoked\n", ""), deleted);
        Assert.DoesNotContain("keys=", await redis.AskAsync("INFO keyspace"), StringComparison.Ordinal);
    }
}
