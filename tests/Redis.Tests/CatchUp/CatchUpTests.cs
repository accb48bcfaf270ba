using LockActors.Actors;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;
using static LockActors.Redis.VoterStatus;

namespace LockActors.Redis.Tests;

/// <summary>A store with <see cref="YoungMasters.CatchUp"/> notices a restart, and makes the master vote again.
/// </summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class CatchUpTests : IDisposable
{
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(8);

    private readonly LogLines _log = new(LogLevel.Information);

    public void Dispose() => _log.Dispose();

    [RedisTheory]
    [InlineData(false, "")]
    [InlineData(true, "")]
    [InlineData(false, $",defaultDatabase=3,{AccessRuleTests.User}")]
    [InlineData(false, $",{OtherSettings.Words}", OtherSettings.KeyPrefix)]
    public async Task Restart_OfEachMasterAsSoonAsItIsSafe_KeepsLocksOfEveryMode(
        bool keepsData, string words, string prefix = "lock:")
    {
        await using var rig = await RedisRig.StartAsync(3, new()
        {
            Durable = keepsData,
            ExtraArguments = [.. AccessRuleTests.ArgumentsOf($"{AccessRuleTests.Documented} +select")],
        });
        var store = Open();
        Assert.Equal(Redlock.QuorumInitOutcome.Initialized, (await store.Operations().InitializeAsync()).Outcome);
        await store.UntilStatusAsync(Voter, Voter, Voter);
        var service = rig.Service(store);
        List<LockGrant> grants = [];
        foreach (var mode in Enum.GetValues<LockMode>())
        {
            var reply = await service.Table.Get($"{mode}").AcquireAsync(LockRequests.In(mode, Ttl), service, default);
            grants.Add(reply.Grant!);
        }

        // Only a copy brings the fencing counter of a free lock to a restarted master.
        var ahead = TimeProvider.System.UnixMicroseconds() + 3_600_000_000;
        var write = LeaseWrites.Of(1) with { Token = new(ahead) };
        Assert.Equal(StoreOutcome.Done, (await store.PlaceAsync("free", write)).Outcome);
        await store.RemoveAsync("free", write with { Verb = Engine.StoreVerb.Remove });

        foreach (var server in rig.Servers)
        {
            var caughtUp = CountLines("has caught up in");
            await server.RestartAsync(keepsData);
            await Poll.UntilAsync(() => CountLines("has caught up in") > caughtUp, "the copy", LockRequests.Patience);
            await Poll.UntilAsync(
                async () => await store.Operations().WhyNoRestartAsync() is [], "a safe time", LockRequests.Patience);
            await store.UntilStatusAsync(Voter, Voter, Voter);
        }

        // Another process knows the leases and their holders only from the masters.
        var other = Open();
        foreach (var grant in grants)
        {
            var shown = await rig.Service(other).GetAsync(grant.Key);
            Assert.Equal(grant.Token, Assert.Single(shown.Holders).Token);
            Assert.Equal(LockOutcome.Busy, (await rig.Service(other).TryAsync(grant.Key)).Outcome);
            Assert.Equal(RenewOutcome.Renewed, (await service.RenewAsync(grant.Key, grant.LeaseId, Ttl)).Outcome);
        }

        Assert.True((await service.TakeAsync("free", wait: LockRequests.Patience)).Token.Value > ahead);

        ILeaseStore Open() => rig.Store(
            options => QuorumRig.CatchingUp(options) with
            {
                Masters = [.. options.Masters.Select(one => one + words)],
                KeyPrefix = prefix,
            },
            log: _log);
    }

    [RedisFact]
    public async Task Restart_AfterTokensAheadOfTheClock_KeepsThemRising()
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        var ahead = TimeProvider.System.UnixMicroseconds() + 3_600_000_000;
        await rig.Servers[0].AskAsync($"SET {{lock:ahead}}:fence {ahead} PX 480000");
        await rig.Servers[1].AskAsync($"SET {{lock:ahead}}:fence {ahead} PX 480000");

        await rig.Servers[0].RestartAsync(keepData: false);
        await UntilAdmittedAsync(rig.Servers[0]);
        await store.UntilStatusAsync(Voter, Voter, Voter);
        await rig.Servers[1].KillAsync();

        Assert.InRange((await rig.Service(store).TakeSoonAsync("ahead")).Token.Value, ahead + 1, long.MaxValue);
    }

    [RedisFact]
    public async Task Copy_WhoseProcessEnds_IsTakenOverByAnotherAndNoticedByAThird()
    {
        await using var rig = await QuorumRig.StartAsync();
        var (first, excluding) = (await OpenAsync(rig), rig.Store(QuorumRig.Excluding));
        await rig.Servers[0].RestartAsync(keepData: false);
        await excluding.UntilStatusAsync(Young, Voter, Voter);
        await Poll.UntilAsync(
            async () => (await excluding.AskAsync(0)) is { CatchingUp: true } or { Votes: true },
            "the copy",
            LockRequests.Patience);

        await ((IAsyncDisposable)first).DisposeAsync();
        await rig.Store(QuorumRig.CatchingUp).LoadAsync("any");

        await excluding.UntilStatusAsync(Voter, Voter, Voter);
        Assert.True(await excluding.AskAsync(0) is { Votes: true, CatchingUp: false, VotesIn: null });
    }

    /// <summary>A silo creates its store when it starts.</summary>
    [RedisFact]
    public async Task Restart_BesideAStoreThatWasNeverUsed_IsFollowedByACopy()
    {
        await using var rig = await QuorumRig.StartAsync();
        rig.Store(QuorumRig.CatchingUp);

        await rig.Servers[0].RestartAsync(keepData: false);

        await UntilAdmittedAsync(rig.Servers[0]);
    }

    [RedisFact]
    public async Task Restart_OfAMajority_IsLoggedAndAdmitsNoMaster()
    {
        await using var rig = await QuorumRig.StartAsync();
        await rig.Servers[0].RestartAsync(keepData: false);
        await rig.Servers[1].RestartAsync(keepData: false);

        await rig.Store(QuorumRig.CatchingUp, log: _log).LoadAsync("any");

        var second = rig.Servers[1].EndPoint;
        await UntilRefusedAsync(rig, $"2 other masters that may vote, but {second} has also started recently");
    }

    [RedisFact]
    public async Task Restart_WhereScanIsForbidden_IsLoggedAndCatchesUpOnceItIsAllowed()
    {
        await using var rig = await QuorumRig.StartAsync();
        await OpenAsync(rig);
        await rig.Servers[2].AskAsync("ACL SETUSER default -scan");

        await rig.Servers[0].RestartAsync(keepData: false);

        await UntilRefusedAsync(rig, "the Redis user may not run SCAN; add +scan to its access rule");
        await rig.Servers[2].AskAsync("ACL SETUSER default +scan");
        await UntilAdmittedAsync(rig.Servers[0]);
    }

    /// <summary>Release 0.7 writes its <c>MaxTtl</c> without an expiry before its first vote.</summary>
    [RedisTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Restart_BesideAnEarlierRelease_IsLoggedAndAdmitsNoMaster(bool connectsFirst)
    {
        await using var rig = await QuorumRig.StartAsync();
        await rig.Servers[0].RestartAsync(keepData: false);
        await rig.Servers[0].AskAsync(connectsFirst ? "SET {lock:}:maxttl 600000" : "PING");
        await rig.Servers[0].AskAsync("SET {lock:}:copier other");
        var store = rig.Store(QuorumRig.CatchingUp, log: _log);
        await store.UntilStatusAsync(Young, Voter, Voter);
        await rig.Servers[0].AskAsync(connectsFirst ? "PING" : "SET {lock:}:maxttl 600000");
        await rig.Servers[0].AskAsync("DEL {lock:}:copier");

        await UntilRefusedAsync(rig, "a release before 0.8 uses it");
    }

    [Fact]
    public void Options_OfAQuorumWithoutAKeyPrefix_AreRefused()
    {
        var options = new RedisLeaseOptions { Masters = ["a"], KeyPrefix = "", YoungMasters = YoungMasters.CatchUp };
        options.Validate();

        var error = Assert.Throws<ArgumentException>((options with { Masters = ["a", "b", "c"] }).Validate);

        Assert.StartsWith("KeyPrefix is empty", error.Message, StringComparison.Ordinal);
    }

    private static Task UntilAdmittedAsync(RedisServer server) =>
        Poll.UntilAsync(server.IsAdmittedAsync, "the admission", LockRequests.Patience);

    private async Task<ILeaseStore> OpenAsync(RedisRig rig)
    {
        var store = rig.Store(QuorumRig.CatchingUp, log: _log);
        await store.UntilStatusAsync(Voter, Voter, Voter);
        return store;
    }

    private int CountLines(string text) => _log.All.Count(line => line.Contains(text, StringComparison.Ordinal));

    private async Task UntilRefusedAsync(RedisRig rig, string cause)
    {
        await Poll.UntilAsync(() => CountLines(cause) > 0, $"the line '{cause}'", LockRequests.Patience);
        Assert.False(await rig.Servers[0].IsAdmittedAsync());
    }
}
