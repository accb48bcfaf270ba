using LockActors.Client.Http;
using LockActors.Redis;
using LockActors.Server.Tests;
using LockActors.Sqlite;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Tests.Jobs;

/// <summary>An instance starts within the misfire threshold of an occurrence, on a store that may have lost the record
/// of its run. Release 0.4 never ran such an occurrence.</summary>
public sealed class CatchUpTests : JobTestBase
{
    private static readonly DateTimeOffset Restart = Night.AddMinutes(4);

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Occurrence_ThatRanBeforeRedisLostItsData_DoesNotRunAgain(int masters)
    {
        var servers = await Task.WhenAll(Enumerable.Range(0, masters).Select(static _ => RedisServer.StartAsync()));
        var options = new RedisLeaseOptions
        {
            Masters = [.. servers.Select(static server => $"{server.EndPoint},{PatientRedis.Words}")],
            CommandTimeout = TimeSpan.FromSeconds(20),
            NodeTimeout = TimeSpan.FromSeconds(5),
            YoungMasters = YoungMasters.Allow,
        };
        try
        {
            await AssertRunsOnceAsync(
                () => RedisLocks.Create(options),
                () => Task.WhenAll(servers.Select(static server => server.RestartAsync(keepData: false))));
        }
        finally
        {
            await Task.WhenAll(servers.Select(static server => server.DisposeAsync().AsTask()));
        }
    }

    [Fact]
    public async Task Occurrence_ThatRanBeforeTheLeaseFileWasLost_DoesNotRunAgain()
    {
        var folder = Directory.CreateTempSubdirectory("lockactors-");
        try
        {
            await AssertRunsOnceAsync(
                () => FileLocks.Create(Path.Combine(folder.FullName, "leases.db")),
                () => Task.Run(() => Array.ForEach(folder.GetFiles(), static file => file.Delete())));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>The lock server keeps its leases in memory.</summary>
    [Theory]
    [InlineData(239, false)]
    [InlineData(241, true)]
    public async Task Occurrence_BeforeTheStart_RunsOnlyIfTheLockServerIsOlder(int serverAge, bool runs)
    {
        await using var server = await RunningServer.StartAsync(
            Service, services: services => services.AddSingleton<TimeProvider>(Clock));
        using var service = new HttpLockService(server.Address, time: Clock);
        Clock.Advance(TimeSpan.FromSeconds(serverAge));
        var instance = new JobInstance { Log = new(LogLevel.Information) };

        await using var one = await StartAsync(service, now: Restart, instance: instance);
        await UntilDecidedAsync(one);

        Assert.Equal(runs ? 1 : 0, one.Runs.Count);
    }

    /// <summary>Without that record, a Redis with an append-only file looks new after its next restart.</summary>
    [RedisFact]
    public async Task Start_WithNothingToCatchUp_RecordsSinceWhenRedisHasItsData()
    {
        await using var server = await RedisServer.StartAsync();
        await using var client = RedisLocks.Create(new RedisLeaseOptions
        {
            Masters = [$"{server.EndPoint},{PatientRedis.Words}"],
            CommandTimeout = TimeSpan.FromSeconds(20),
            GracePeriod = TimeSpan.Zero,
        });
        await using var instance = new JobInstance();

        await instance.StartAsync(client, Night.AddHours(-1), "0 2 * * *", new());

        await Poll.UntilAsync(
            async () => await server.AskAsync("EXISTS {lock:}:since") == "1", "the record", RunningServer.Patience);
    }

    [Fact]
    public async Task Occurrence_OlderThanTheStoreAndOvertakenByTheNext_IsNotReportedAsMissed()
    {
        await using var server = await RunningServer.StartAsync(
            Service, services: services => services.AddSingleton<TimeProvider>(Clock));
        using var service = new HttpLockService(server.Address, time: Clock);
        await using var other = new LockClient(Service, new(), Clock);
        var turn = await other.AcquireAsync("job@20260101T020000/turn");
        await using var nextClaim = await other.AcquireAsync("job@2026-01-01T02:00:02Z");
        await using var one = await StartAsync(
            service, TimeSpan.FromSeconds(2), Night.AddSeconds(1), instance: new() { Log = new(LogLevel.Information) });
        await UntilWaitingAsync();
        one.SetClock(Night.AddSeconds(2.5));

        await turn.DisposeAsync();

        await one.UntilLoggedAsync("of 2026-01-01 02:00:00Z");
        Assert.DoesNotContain(one.Log.All, static line => line.Contains("missed job", StringComparison.Ordinal));
        await UntilDecidedAsync(one);
        Assert.Empty(one.Runs);
    }

    private static Task UntilDecidedAsync(JobInstance instance) => Poll.UntilAsync(
        () => Task.FromResult(!instance.Runs.IsEmpty
            || instance.Log.All.Any(static line => line.Contains("is not caught up", StringComparison.Ordinal))),
        () => $"the decision: {string.Join('\n', instance.Log.All)}",
        RunningServer.Patience);

    private static async Task AssertRunsOnceAsync(Func<LockClient> connect, Func<Task> loseData)
    {
        await using (var client = connect())
        await using (var before = new JobInstance())
        {
            await before.StartAsync(client, Night.AddSeconds(-1), "0 2 * * *", new());
            Assert.Equal("succeeded", await before.OutcomeAtAsync(Night));
        }

        await loseData();

        await using var restarted = connect();
        await using var after = new JobInstance { Log = new(LogLevel.Information) };
        await after.StartAsync(restarted, Restart, "0 2 * * *", new());
        await UntilDecidedAsync(after);
        Assert.Empty(after.Runs);
        Assert.Equal("succeeded", await after.OutcomeAtAsync(Night.AddDays(1)));
    }
}
