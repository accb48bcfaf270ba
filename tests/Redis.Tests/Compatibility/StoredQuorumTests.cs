using LockActors.TestKit;
using static LockActors.Redis.VoterStatus;

namespace LockActors.Redis.Tests;

/// <summary>A store opens a quorum whose first master restarted under release 0.8.</summary>
public sealed class StoredQuorumTests : IAsyncLifetime
{
    private const string Release = "f5b215f2";

    private RedisRig _rig = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await (_rig?.DisposeAsync() ?? default);

    [RedisFact]
    public async Task Master_ThatHasCaughtUp_VotesAndKeepsItsPlaceholder()
    {
        await LoadAsync("master-admitted.redis");
        await UpdateRunIdAsync(_rig.Server);
        var store = _rig.Store(QuorumRig.Excluding);
        await store.UntilStatusAsync(Voter, Voter, Voter);
        var service = _rig.Service(store);

        Assert.NotEmpty(await store.Operations().WhyNoRestartAsync());
        Assert.Null((await service.TryAsync("split")).Grant);
        await _rig.Servers[2].KillAsync();

        Assert.Equal("kept", (await service.GetAsync("kept")).Holder?.Name);
        Assert.Equal("written", (await service.GetAsync("written")).Holder?.Name);
        await service.TakeSoonAsync("free");
    }

    /// <summary>One source has lost the lease to a rival, so the restarted master decides.</summary>
    [RedisTheory]
    [InlineData("kept", true)]
    [InlineData("written", false)]
    public async Task Master_ThatIsCatchingUp_RenewsOnlyALeaseThatItHasKept(string key, bool isRenewed)
    {
        await LoadAsync("master-copying.redis");
        var store = _rig.Store(QuorumRig.Excluding);
        await store.UntilStatusAsync(Young, Voter, Voter);
        var lease = (await store.LoadAsync(key)).Lease!;
        await _rig.Servers[2].AskAsync($"SET lock:{key} rival EX 300");

        var reply = await store.ExtendAsync(key, LeaseWrites.Of(0) with { Lease = lease.Lease, Token = lease.Token });

        Assert.Equal(isRenewed, reply.Outcome == Actors.StoreOutcome.Done);
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Copy_WhoseClaimHasExpired_IsCompleted()
    {
        await LoadAsync("master-copying.redis");
        var store = _rig.Store(QuorumRig.CatchingUp);
        await store.UntilStatusAsync(Young, Voter, Voter);
        Assert.True((await store.AskAsync(0)).CatchingUp);

        await _rig.Server.AskAsync("DEL {lock:}:copier");

        await store.UntilStatusAsync(Voter, Voter, Voter);
        Assert.Equal(await _rig.Servers[1].GetAsync("lock:kept"), await _rig.Server.GetAsync("lock:kept"));
        Assert.Equal(await _rig.Servers[1].GetAsync("lock:written"), await _rig.Server.GetAsync("lock:written"));
        Assert.Null((await _rig.Service(store).TryAsync("split")).Grant);
    }

    [RedisFact]
    public async Task Master_ThatHasNotedAnEarlierRelease_DoesNotCatchUp()
    {
        await LoadAsync("master-earlier.redis");
        using var log = new LogLines(Microsoft.Extensions.Logging.LogLevel.Information);

        await _rig.Store(QuorumRig.CatchingUp, log: log).LoadAsync("any");

        await Poll.UntilAsync(
            () => log.All.Any(static line => line.Contains("a release before 0.8", StringComparison.Ordinal)),
            "the refusal",
            LockRequests.Patience);
        Assert.False(await _rig.Server.IsAdmittedAsync());
    }

    /// <summary>Makes the stored admission name the server's present run.</summary>
    private static Task<string> UpdateRunIdAsync(RedisServer master) => master.AskAsync(
        "EVAL \"return redis.call('SETRANGE', KEYS[1], 0, string.match(redis.call('INFO'), 'run_id:(%x+)'))\" "
        + "1 {lock:}:admitted");

    private async Task LoadAsync(string restarted)
    {
        _rig = await RedisRig.StartAsync(3);
        await StoredKeys.LoadAsync(await _rig.PlainAsync(), Release, restarted);
        for (var source = 1; source < 3; source++)
        {
            await StoredKeys.LoadAsync(await _rig.PlainAsync(source), Release, "master-source.redis");
            await UpdateRunIdAsync(_rig.Servers[source]);
        }

        await _rig.Servers[2].AskAsync("DEL lock:split {lock:split}:fence");
    }
}
