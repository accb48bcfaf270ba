using LockActors.Actors;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Grants that count only when a replica has them.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ReplicaTests : IAsyncLifetime
{
    private static readonly LockKey Key = "replica";
    private static readonly string Lock = $"lock:{Key}";

    private RedisRig _rig = null!;
    private RedisServer Replica => _rig.Servers[1];

    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is null)
        {
            // Redis would wait 5 s for further replicas before it sends the first one its data.
            _rig = await RedisRig.StartAsync(
                3, new RedisServerOptions { ExtraArguments = ["--repl-diskless-sync-delay", "0"] });
            _rig.Foreign.Add(await ForeignKeys.SeedAsync(_rig.Server));
            await FollowAsync(1);
        }
    }

    public Task DisposeAsync() => _rig?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    [RedisFact]
    public async Task Grant_IsOnTheReplicaWhenItIsAnswered()
    {
        var service = Service();
        var replica = await _rig.PlainAsync(1);
        for (var i = 0; i < 50; i++)
        {
            var grant = await service.TakeAsync(Key);
            Assert.Equal(
                grant.LeaseId.Reveal(), await replica.StringGetAsync(Lock, CommandFlags.DemandReplica));
            await service.ReleaseAsync(grant);
        }
    }

    /// <summary>These writes have a connection of their own.</summary>
    [RedisFact]
    public async Task Grant_WithOtherSettings_IsInTheirDatabaseOnTheReplica()
    {
        var service = _rig.Service(static options => OtherSettings.Apply(options) with { Replicas = 1 }, masters: 1);
        var replica = await _rig.OtherDatabaseAsync(1);

        var grant = await service.TakeAsync(Key);

        Assert.Equal(
            grant.LeaseId.Reveal(),
            await replica.StringGetAsync($"{OtherSettings.KeyPrefix}{Key}", CommandFlags.DemandReplica));
    }

    [RedisFact]
    public async Task Replica_ThatDoesNotAnswer_StopsGrantsAndRenewals()
    {
        var service = Service();
        var held = await service.TakeAsync("held");
        await Replica.FreezeAsync();

        var reply = await service.TryAsync(Key);
        var renewal = await service.RenewAsync("held", held.LeaseId, LockRequests.Ttl);

        Assert.Equal(LockOutcome.Unavailable, reply.Outcome);
        Assert.EndsWith("0 of 1 replicas answered", reply.Cause, StringComparison.Ordinal);
        Assert.Equal(RenewOutcome.Unavailable, renewal.Outcome);
        var plain = await _rig.PlainAsync();
        await Poll.UntilAsync(async () => !await plain.KeyExistsAsync(Lock), "the undoing", LockRequests.Patience);

        await Replica.ThawAsync();
        await service.TakeSoonAsync(Key);
        Assert.Equal(
            RenewOutcome.Renewed, (await service.RenewAsync("held", held.LeaseId, LockRequests.Ttl)).Outcome);
    }

    [RedisFact]
    public async Task Change_OfManyLocksAtOnce_IsAnsweredForEach()
    {
        var service = Service();
        var keys = Enumerable.Range(0, 300).Select(static i => (LockKey)$"many/{i}").ToArray();

        var grants = await Task.WhenAll(keys.Select(key => service.TakeAsync(key)));
        var others = await Task.WhenAll(keys.Select(key => Service().TryAsync(key)));
        await Task.WhenAll(grants.Select(service.ReleaseAsync));

        Assert.All(others, static reply => Assert.Equal(LockOutcome.Busy, reply.Outcome));
    }

    /// <summary>On a new connection <c>WAIT</c> says at once that replicas have everything.</summary>
    [RedisFact]
    public async Task Grant_WhoseConnectionEndsBeforeTheReplicaAnswered_IsNone()
    {
        var service = Service();
        await service.ReleaseAsync(await service.TakeAsync(Key));
        await Replica.FreezeAsync();
        var plain = await _rig.PlainAsync();

        var reply = service.TryAsync(Key);
        await Poll.UntilAsync(() => plain.KeyExistsAsync(Lock), "the script", LockRequests.Patience);
        await plain.ExecuteAsync("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");

        Assert.Equal(LockOutcome.Unavailable, (await reply).Outcome);
        await Replica.ThawAsync();
        await service.TakeSoonAsync("after");
    }

    /// <summary>Only where all replicas must have a grant, each of them may take over.</summary>
    [RedisTheory]
    [InlineData(1, LockOutcome.Granted)]
    [InlineData(2, LockOutcome.Unavailable)]
    public async Task Grant_BeforeALaggingReplicaIsPromoted_CountsWhereItNeedNotHaveIt(
        int replicas, LockOutcome outcome)
    {
        var late = await FollowAsync(2);
        await late.ExecuteAsync("REPLICAOF", "NO", "ONE");

        var before = await Service(replicas).TryAsync(Key);
        var after = await _rig.Service(options => options with { Masters = [_rig.Servers[2].EndPoint] }).TryAsync(Key);

        Assert.Equal((outcome, LockOutcome.Granted), (before.Outcome, after.Outcome));
    }

    /// <summary>The first batch is paused in its warning, between the reply to its <c>WAIT</c> and the end of its
    /// calls.</summary>
    [RedisFact]
    public async Task Write_ThatNoReplicaAcknowledged_FailsAlthoughAnotherBatchSucceedsMeanwhile()
    {
        const int ReplicasMissing = 2016;
        var paused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var resume = new ManualResetEventSlim();
        using var lines = new LogLines(LogLevel.Warning);
        var log = Interposed.BeforeAny<ILogger>(lines, (_, arguments) =>
        {
            if (arguments is [_, EventId { Id: ReplicasMissing }, ..] && paused.TrySetResult())
            {
                resume.Wait(LockRequests.Patience);
            }

            return null;
        });
        var options = new RedisLeaseOptions
        {
            Masters = [$"{_rig.Server.EndPoint},{PatientRedis.Words}"],
            Replicas = 2,
            CommandTimeout = TimeSpan.FromSeconds(1),
            YoungMasters = YoungMasters.Allow,
        };
        var store = RedisLeaseStores.Create(
            options, new SimClock(), Interposed.BeforeAny<ILoggerFactory>(lines, (_, _) => log));
        await using var disposal = (IAsyncDisposable)store;
        var unacknowledged = store.PlaceAsync(Key, LeaseWrites.Of(1)).AsTask();
        await paused.Task.Soon();

        await FollowAsync(2);
        await store.WarmAsync();
        resume.Set();

        Assert.EndsWith("of 2 replicas answered", (await unacknowledged.Soon()).Cause, StringComparison.Ordinal);
    }

    /// <summary>Has a server follow the first one.</summary>
    private async Task<IDatabase> FollowAsync(int server)
    {
        var replica = await _rig.PlainAsync(server);
        await replica.ExecuteAsync("REPLICAOF", "127.0.0.1", $"{_rig.Server.Port}");
        await Poll.UntilAsync(
            async () => $"{await replica.ExecuteAsync("INFO", "replication")}".Contains(
                "master_link_status:up", StringComparison.Ordinal),
            "the replica",
            LockRequests.Patience);
        return replica;
    }

    private LocalLockService Service(int replicas = 1) => _rig.Service(
        options => options with { Replicas = replicas, CommandTimeout = TimeSpan.FromSeconds(4) }, masters: 1);
}
