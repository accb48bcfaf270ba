using LockActors.Actors;
using LockActors.TestKit;
using static LockActors.Redis.VoterStatus;

namespace LockActors.Redis.Tests;

/// <summary>A restarted master may have kept a lease that has ended, so its vote admits no new holder.</summary>
public sealed class StaleSnapshotTests
{
    private const string Key = "stale";

    [RedisTheory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Upgradeable)]
    [InlineData(LockMode.Semaphore)]
    [InlineData(LockMode.Exclusive)]
    public async Task Acquire_BesideAWriterThatTwoSnapshotsLack_IsNotGranted(LockMode mode)
    {
        await using var rig = await QuorumRig.StartAsync();
        var crashed = await OpenAsync(rig, Voter, Voter, Voter);
        var scope = mode == LockMode.Exclusive ? Some.Scope("nested") : default;
        var first = (await TryAsync(crashed, mode == LockMode.Upgradeable ? LockMode.Shared : mode, scope)).Grant!;
        await UntilOnEveryMasterAsync(rig);
        await Task.WhenAll(rig.Servers.Select(static server => server.AskAsync("SAVE")));
        await rig.Servers[2].KillAsync();
        await crashed.ReleaseAsync(first.LeaseId, null, default);
        Assert.Equal(LockOutcome.Granted, (await TryAsync(crashed, LockMode.Exclusive)).Outcome);
        await rig.Servers[0].RestartWithItsFolderAsync();
        await rig.Servers[2].RestartWithItsFolderAsync();
        var next = await OpenAsync(rig, Young, Voter, Young);

        // The second request finds the lease renewed.
        Assert.Null((await TryAsync(next, mode, scope)).Grant);
        await next.RenewAsync(first.LeaseId, QuorumRig.LongTtl);
        Assert.Equal(LockOutcome.Unavailable, (await TryAsync(next, mode, scope)).Outcome);
    }

    [RedisTheory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Waiter_WhileOnlyRestartedMastersRenew_CostsTheHolderNothingAndJoinsLater(LockMode mode)
    {
        await using var rig = await QuorumRig.StartAsync();
        var crashed = await OpenAsync(rig, Voter, Voter, Voter);
        var held = (await TryAsync(crashed, mode)).Grant!;
        await UntilOnEveryMasterAsync(rig);
        await Task.WhenAll(rig.Servers.Skip(1).Select(static server => server.AskAsync($"DEL {QuorumMarker.Key}")));
        var next = await OpenAsync(rig, Voter, Young, Young);

        var waiting = next.AcquireAsync(LockRequests.In(mode)).AsTask();
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal(RenewOutcome.Renewed, (await next.RenewAsync(held.LeaseId, QuorumRig.LongTtl)).Outcome);
        }

        Assert.False(waiting.IsCompleted);
        await rig.Servers[1].AdmitAsync();
        Assert.Equal(LockOutcome.Granted, (await waiting).Outcome);
    }

    private static Task<AcquireReply> TryAsync(LockActor actor, LockMode mode, ReentrancyScope scope = default) =>
        actor.AcquireAsync(
            LockRequests.In(mode, QuorumRig.LongTtl) with { Wait = TimeSpan.Zero, ReentrancyScope = scope }).Soon();

    private static Task UntilOnEveryMasterAsync(RedisRig rig) => Task.WhenAll(rig.Servers.Select(static server =>
        Poll.UntilAsync(
            async () => await server.GetAsync($"lock:{Key}") is not null, "a vote", LockRequests.Patience)));

    private static async Task<LockActor> OpenAsync(RedisRig rig, params VoterStatus[] statuses)
    {
        var store = rig.Store(QuorumRig.Excluding);
        await store.UntilStatusAsync(statuses);
        return rig.Activate(store, Key);
    }
}
