using LockActors.Actors;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>The access rules that docs/stores/REDIS.md gives for a Redis user of the service's own.</summary>
public sealed class AccessRuleTests
{
    /// <summary>As it stands there.</summary>
    internal const string Documented =
        "user locks on >PASSWORD ~lock:* ~{lock:* resetchannels &__keyspace@*__:lock:* -@all"
        + " +hello +ping +echo +client|setname +client|id +eval +evalsha +script|load"
        + " +get +mget +getrange +set +append +del +pttl +pexpire +scan +info +time +publish +subscribe +unsubscribe";

    /// <summary>And for a user of a Sentinel.</summary>
    internal const string DocumentedOfSentinel =
        "user asks on >PASSWORD resetchannels &+switch-master -@all +hello +ping +client|setname +client|id"
        + " +info +subscribe +unsubscribe +sentinel|get-master-addr-by-name +sentinel|master";

    /// <summary>For the end of a connection string.</summary>
    internal const string User = $"user=locks,password={Password}";

    private const string Password = "hush";

    /// <summary>What the client library asks at each connection and does without.</summary>
    private static readonly string[] Harmless = ["client", "cluster", "config"];

    private static readonly LockKey Key = "rules";
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task User_WithTheDocumentedRules_TakesRenewsQueuesAndReleases(int masters)
    {
        await using var rig = await StartAsync(masters, Documented);
        var service = rig.Service(AsUser);

        var grant = await service.TakeAsync(Key, wait: Minute);
        var renewed = await service.RenewAsync(Key, grant.LeaseId, Minute);
        var waiting = service.AcquireAsync(Key, LockRequests.New(wait: Minute)).AsTask();
        await Poll.UntilAsync(
            async () => (await service.GetAsync(Key)).WaiterCount == 1, "a waiter", LockRequests.Patience);
        await service.ReleaseAsync(grant);
        var second = (await waiting.Soon()).Grant!;
        await service.ReleaseAsync(second);
        var third = await service.TakeAsync("brace{s}", wait: Minute);
        await service.ReleaseAsync(third);

        Assert.Equal(RenewOutcome.Renewed, renewed.Outcome);
        Assert.True(second.Token > grant.Token);
        Assert.Empty(await DeniedAsync(rig.Server));
    }

    [RedisFact]
    public async Task User_WithTheDocumentedRules_IsNotifiedOfAThirdPartyRelease()
    {
        await using var rig = await StartAsync(1, Documented);
        var plain = await rig.PlainAsync();

        // A service whose clock is paused never polls by itself.
        var store = rig.Store(AsUser);
        await Poll.UntilAsync(
            async () => await store.CheckAsync("spare") is null, "a store that grants", LockRequests.Patience);
        using var service = new LocalLockService(new LocalLockOptions { Store = store }, new SimClock());
        await plain.StringSetAsync($"lock:{Key}", "theirs", Minute, When.NotExists);
        var waiting = service.AcquireAsync(Key, LockRequests.New(wait: Minute)).AsTask();
        await Poll.UntilAsync(
            async () => await ListenersAsync(plain) == 1, "the service to listen", LockRequests.Patience);

        await plain.KeyDeleteAsync($"lock:{Key}");

        Assert.Equal(LockOutcome.Granted, (await waiting.Soon()).Outcome);
        Assert.Empty(await DeniedAsync(rig.Server));
    }

    [RedisTheory]
    [InlineData(" +subscribe +unsubscribe")]
    [InlineData(" &__keyspace@*__:lock:*")]
    public async Task User_WithoutTheChannel_TakesWhatAThirdPartyClientFreed(string rule)
    {
        await using var rig = await StartAsync(1, Documented.Replace(rule, "", StringComparison.Ordinal));
        var plain = await rig.PlainAsync();
        await plain.StringSetAsync($"lock:{Key}", "theirs", Minute, When.NotExists);
        var service = rig.Service(AsUser);
        var waiting = service.AcquireAsync(Key, LockRequests.New(wait: Minute)).AsTask();
        await Poll.UntilAsync(
            async () => (await service.GetAsync(Key)).WaiterCount == 1, "a waiter", LockRequests.Patience);

        await plain.KeyDeleteAsync($"lock:{Key}");

        Assert.Equal(LockOutcome.Granted, (await waiting.Soon()).Outcome);
    }

    /// <summary>As the documentation of 3357a895 had it.</summary>
    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task User_WithoutMget_TakesAndReleasesAllTheSame(int masters)
    {
        await using var rig = await StartAsync(masters, Documented.Replace(" +mget", "", StringComparison.Ordinal));
        var service = rig.Service(AsUser);

        var first = await service.TakeAsync(Key, wait: Minute);
        await service.ReleaseAsync(first);
        var second = await rig.Service(AsUser).TakeAsync(Key, wait: Minute / 2);

        Assert.True(second.Token > first.Token);
    }

    /// <summary>As the documentation had it before processes queued in Redis.</summary>
    [RedisFact]
    public async Task User_WithoutTimeAndPublish_QueuesAndTakesAllTheSame()
    {
        await using var rig = await StartAsync(
            1, Documented.Replace(" +time +publish", "", StringComparison.Ordinal));
        var (holder, waiter) = (rig.Service(AsUser), rig.Service(AsUser));
        var grant = await holder.TakeAsync(Key, wait: Minute);
        var waiting = waiter.AcquireAsync(Key, LockRequests.New(wait: Minute)).AsTask();
        await Poll.UntilAsync(
            async () => (await waiter.GetAsync(Key)).WaiterCount == 1, "a waiter", LockRequests.Patience);

        await holder.ReleaseAsync(grant);

        Assert.Equal(LockOutcome.Granted, (await waiting.Soon()).Outcome);
    }

    [RedisTheory]
    [InlineData("~{lock:*")]
    [InlineData("~lock:*")]
    [InlineData("+evalsha")]
    public async Task User_WithoutOneOfTheRules_IsRefusedWithTheReason(string rule)
    {
        await using var rig = await StartAsync(1, Documented.Replace($"{rule} ", "", StringComparison.Ordinal));
        var service = rig.Service(AsUser);

        string? cause = null;
        await Poll.UntilAsync(
            async () => (cause = (await service.TryAsync(Key)).Cause)
                ?.Contains("permissions", StringComparison.Ordinal) == true,
            () => $"a refusal, not '{cause}'",
            LockRequests.Patience);
    }

    private static async Task<long> ListenersAsync(IDatabase plain) =>
        (long)((RedisResult[])(await plain.ExecuteAsync("PUBSUB", "NUMSUB", $"__keyspace@0__:lock:{Key}"))!)[1];

    [Fact]
    public void Rules_AreTheDocumentedOnes()
    {
        var page = File.ReadAllText(Path.Combine(Folders.Checkout, "docs", "stores", "REDIS.md"));

        Assert.Contains($"\n{Documented}\n", page, StringComparison.Ordinal);
        Assert.Contains($"\n{DocumentedOfSentinel}\n", page, StringComparison.Ordinal);
    }

    private static RedisLeaseOptions AsUser(RedisLeaseOptions options) => options with
    {
        Masters = [.. options.Masters.Select(static master => $"{master},{User}")],
    };

    private static Task<RedisRig> StartAsync(int masters, string rules) => RedisRig.StartAsync(
        masters, new() { ExtraArguments = ["--notify-keyspace-events", "KA", .. ArgumentsOf(rules)] });

    /// <summary>The arguments of a server that has a user.</summary>
    internal static string[] ArgumentsOf(string rules) =>
        $"--{rules}".Replace("PASSWORD", Password, StringComparison.Ordinal).Split(' ');

    /// <summary>Gives a running server the documented user.</summary>
    /// <param name="server">The server.</param>
    /// <param name="more">What it may do besides.</param>
    internal static Task AllowAsync(RedisServer server, string more) => server.AskAsync(
        $"ACL SET{Documented.Replace("PASSWORD", Password, StringComparison.Ordinal)} {more}");

    /// <summary>What the user asked a server for and was refused.</summary>
    internal static async Task<IReadOnlyList<string>> DeniedAsync(RedisServer server)
    {
        await using var plain = await ConnectionMultiplexer.ConnectAsync($"{server.EndPoint},{PatientRedis.Words}");
        var log = await plain.GetServer(server.EndPoint).ExecuteAsync("ACL", "LOG");
        return [.. ((RedisResult[])log!)
            .Select(static entry => entry.ToDictionary())
            .Select(static entry => $"{entry["object"]}")
            .Where(static what => !Harmless.Contains(what.Split('|')[0]))];
    }
}
