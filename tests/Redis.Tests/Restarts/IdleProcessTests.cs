using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A process without locks rarely calls Redis, and still notices what has happened before it grants again.
/// </summary>
public sealed class IdleProcessTests : IAsyncLifetime
{
    private const string Lineups = "{lock:}:lineups";

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    private readonly SimClock _clock = new();
    private RedisRig _rig = null!;
    private ILeaseStore _store = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _rig?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    [RedisFact]
    public async Task Grant_AfterADataLossInAnIdleTime_WaitsForTheGracePeriod()
    {
        using var service = await StartAsync(masters: 1);
        await service.ReleaseAsync(await service.TakeAsync("before"));
        await UntilQuietAsync();

        await _rig.FlushAsync();

        Assert.Contains("(GracePeriod)", (await service.TryAsync("after")).Cause, StringComparison.Ordinal);
    }

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Polls_GoOn_ForAHeldLockOrAnUnknownListener(bool isHeld)
    {
        using var service = await StartAsync(masters: 1);
        await UntilQuietAsync();
        var noticed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (isHeld)
        {
            await service.TakeAsync("held", TimeSpan.FromMinutes(10));
        }
        else
        {
            _store.MayHaveForgotten += () => noticed.TrySetResult();
        }

        await _rig.FlushAsync();
        _clock.Advance(1);

        await Poll.UntilAsync(
            async () => noticed.Task.IsCompleted || await _rig.Server.AskAsync("EXISTS lock:held") == "1",
            "the detection",
            LockRequests.Patience);
    }

    [RedisFact]
    public async Task GracePeriod_AfterADataLossInAnIdleTime_BeginsWithoutACaller()
    {
        using var service = await StartAsync(masters: 1);
        await UntilQuietAsync();
        await _rig.FlushAsync();

        await Poll.UntilAsync(
            async () =>
            {
                _clock.Advance(1);
                return await _rig.Server.AskAsync("EXISTS {lock:}:server") == "1";
            },
            "the new marker",
            LockRequests.Patience);
    }

    [RedisFact]
    public async Task Vote_AfterAnIdleTime_FollowsARecordOfTheMasters()
    {
        using var service = await StartAsync(masters: 3);
        await service.ReleaseAsync(await service.TakeAsync("before"));

        // On a busy machine, the first round may look quiet only because the surveys are late.
        await UntilQuietAsync();
        await UntilQuietAsync();
        await Task.WhenAll(_rig.Servers.Select(static server => server.AskAsync($"DEL {Lineups}")));

        await service.TakeAsync("after");

        var found = await Task.WhenAll(_rig.Servers.Select(static server => server.AskAsync($"EXISTS {Lineups}")));
        Assert.InRange(found.Count(static exists => exists == "1"), 2, 3);
    }

    [RedisFact]
    public async Task Grant_AfterThePolicyHasChangedInAnIdleTime_IsRefused()
    {
        using var service = await StartAsync(masters: 1, requiresNoEviction: true);
        await ((RedisLeaseStore)_store).CheckMastersAsync(LockRequests.Patience);
        await UntilQuietAsync();

        await _rig.Server.AskAsync("CONFIG SET maxmemory 1gb");
        await _rig.Server.AskAsync("CONFIG SET maxmemory-policy allkeys-lru");

        Assert.Contains("allkeys-lru", (await service.TryAsync("after")).Cause, StringComparison.Ordinal);
    }

    /// <summary>Only a grant needs the roles of the replicas and the slot map of each shard.</summary>
    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Polls_OfAClusterWithAReplica_OnlyRunTheScriptOfEachShard()
    {
        const int IdlePolls = 12;
        await using var cluster = await RedisCluster.StartAsync(masters: 2);
        await cluster.AddReplicaAsync(0);
        _rig = new() { Servers = [] };
        var store = (RedisLeaseStore)_rig.Store(
            options => options with
            {
                Masters = [$"{cluster.ConnectionString},{PatientRedis.Words}"],
                YoungMasters = YoungMasters.Exclude,
                GracePeriod = Grace,
            },
            time: _clock);
        var monitor = store.Grace!.Monitor;
        await monitor.ProbeAsync(monitor.Periods.All[0]).Soon();
        await Poll.UntilAsync(
            () => monitor.Periods.All is [{ IsKnown: true }, { IsKnown: true }], "both shards", LockRequests.Patience);

        // The client library configures itself again until all nodes agree on the replica's role.
        CommandCounts[] counts = [];
        await Poll.UntilAsync(
            async () => (counts = await CountPollsAsync())[2].Of("info") == 0,
            "a minute without a question to the replica",
            LockRequests.Patience);

        Assert.All(counts[..2], static master => Assert.InRange(master.Scripts, IdlePolls / 2, 2 * IdlePolls));
        Assert.InRange(counts.Sum(static server => server.Of("cluster|nodes")), 0, IdlePolls);

        async Task<CommandCounts[]> CountPollsAsync()
        {
            await Task.WhenAll(cluster.Servers.Select(static server => server.AskAsync("CONFIG RESETSTAT")));

            // The clock must stand still during a probe, which otherwise asks for the slot map every 250 ms.
            for (var step = 0; step < IdlePolls * 6 * 4; step++)
            {
                await UntilProbedAsync();
                _clock.Advance(0.25);
            }

            await UntilProbedAsync();
            return await Task.WhenAll(cluster.Servers.Select(CommandCounts.ReadAsync));
        }

        Task UntilProbedAsync() =>
            Task.WhenAll(monitor.Periods.All.Select(static grace => grace.ProbeOnce(_ => Task.CompletedTask)));
    }

    private async Task<LocalLockService> StartAsync(int masters, bool requiresNoEviction = false)
    {
        _rig = await RedisRig.StartAsync(masters);
        await Task.WhenAll(_rig.Servers.Where(_ => masters > 1).Select(static server => server.AdmitAsync()));
        _store = _rig.Store(
            options => options with
            {
                YoungMasters = YoungMasters.Exclude,
                GracePeriod = Grace,
                RequireNoEviction = requiresNoEviction,
            },
            time: _clock);
        var service = new LocalLockService(new() { Store = _store }, _clock);
        if (_store is RedisLeaseStore { Grace: { } guard })
        {
            await guard.Monitor.ProbeAsync(guard.Monitor.Periods.All[0]).Soon();
            await Poll.UntilAsync(() => guard.Monitor.Periods.All[0].IsKnown, "the server", LockRequests.Patience);
            _clock.Advance(Grace);
        }

        return service;
    }

    /// <summary>Passes the time until at most one script runs in 6 s, where 0.9 ran one a second.</summary>
    private async Task UntilQuietAsync()
    {
        var plain = await _rig.PlainAsync();
        await Poll.UntilAsync(
            async () =>
            {
                await plain.ExecuteAsync("CONFIG", "RESETSTAT");
                for (var second = 0; second < 72; second++)
                {
                    _clock.Advance(1);
                    await plain.PingAsync();
                }

                var counts = await CommandCounts.ReadAsync(plain);
                return counts.Scripts <= 12;
            },
            "a quiet minute",
            LockRequests.Patience);
    }
}
