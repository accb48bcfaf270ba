using LockActors.Actors;
using LockActors.Engine;
using LockActors.Redis.Redlock;
using LockActors.TestKit;
using static LockActors.Redis.VoterStatus;

namespace LockActors.Redis.Tests;

/// <summary>Questions about all masters, or about any, where only some of them qualify.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class UnequalMastersTests
{
    [RedisTheory]
    [InlineData(true, false, false)]
    [InlineData(false, false, true)]
    [InlineData(false, true, true)]
    public async Task Initialize_WhereOnlySomeMastersVote_AdmitsTheRest(bool first, bool second, bool third)
    {
        bool[] votes = [first, second, third];
        await using var rig = await RedisRig.StartAsync(3);
        await Task.WhenAll(rig.Servers.Where((_, at) => votes[at]).Select(QuorumMarker.AdmitAsync));

        var result = await rig.Store(QuorumRig.Excluding).Operations().InitializeAsync();

        Assert.Equal(new(QuorumInitOutcome.Initialized), result);
        Assert.DoesNotContain(false, await Task.WhenAll(rig.Servers.Select(QuorumMarker.IsAdmittedAsync)));
    }

    [RedisFact]
    public async Task Check_WhereOnlyOneMasterVotes_DoesNotAdviseToInitialize()
    {
        await using var rig = await RedisRig.StartAsync(3);
        await rig.Servers[1].AdmitAsync();
        var store = rig.Store(QuorumRig.Excluding);
        await store.UntilStatusAsync(Young, Voter, Young);

        var findings = await ((IHasMasterChecks)store).CheckMastersAsync(LockRequests.Patience);

        Assert.Contains("Repair those masters", findings[0].Message, StringComparison.Ordinal);
    }

    /// <summary>The failure and the first refusal decide the round, but only the second refusal shows why.</summary>
    [RedisFact]
    public async Task Verification_OfAnEndedLeaseWhileOneMasterFails_IsRefused()
    {
        await using var rig = await RedisRig.StartBehindPathsAsync(3);
        var store = rig.Store();
        await rig.UntilEveryMasterVotesAsync(store);
        await rig.Servers[0].AskAsync("ACL SETUSER default -@scripting");
        rig.Paths[2].ScriptDelay = TimeSpan.FromMilliseconds(300);

        var reply = await store.ExtendAsync("k", LeaseWrites.Of(1) with { Verb = StoreVerb.Extend, Ttl = default });

        Assert.Equal(StoreRefusalKind.Absent, reply.Refusal.Kind);
    }

    /// <summary>The release of another process reaches the second master just after the verification.</summary>
    [RedisTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Verification_ThatFindsTheLeaseOnOneOfTwoMasters_AwaitsARelease(bool isReleased)
    {
        await using var rig = await RedisRig.StartAsync(3);
        var store = rig.Store();
        await rig.UntilEveryMasterVotesAsync(store);
        var lease = LeaseWrites.Of(1);
        await rig.Servers[0].AskAsync("ACL SETUSER default -@scripting");
        await rig.Servers[1].AskAsync($"SET lock:k {lease.Lease.Reveal()} PX 600000");
        await rig.Servers[2].AskAsync("CLIENT PAUSE 600000 WRITE");
        var calls = ((RedlockLeaseStore)store).Voters[1].Master.Changes;

        var verifying = store.ExtendAsync("k", lease with { Verb = StoreVerb.Extend, Ttl = default });
        await Poll.UntilAsync(() => calls.Count == 0, "the second master's vote", LockRequests.Patience);
        await rig.Servers[1].AskAsync(isReleased ? "DEL lock:k" : "PING");
        await rig.Servers[2].AskAsync("CLIENT UNPAUSE");

        var reply = await verifying;
        Assert.Equal(isReleased ? StoreOutcome.Refused : StoreOutcome.Failed, reply.Outcome);
        Assert.Equal(!isReleased, reply.Cause?.Contains("lacks the lease", StringComparison.Ordinal) == true);
    }

    [RedisFact]
    public async Task Prefix_WithTrailingWhiteSpace_IsJudgedByItsUseOnAnyMaster()
    {
        await using var rig = await RedisRig.StartAsync(3);
        var options = new RedisLeaseOptions
        {
            Masters = [.. rig.Servers.Select(static server => $"{server.EndPoint},{PatientRedis.Words}")],
            KeyPrefix = "lock: ",
        };

        await rig.Servers[1].AskAsync("SET {lock:}:maxttl 600000");
        Assert.True(await KeyPrefixCheck.IsMistypedAsync(options, TimeProvider.System));

        await rig.Servers[2].AskAsync("SET \"{lock: }:maxttl\" 600000");
        Assert.False(await KeyPrefixCheck.IsMistypedAsync(options, TimeProvider.System));
    }

    [RedisTheory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Revoke_OfAKeyThatIsOverlongOnAllMastersButOne_RemovesIt(int without)
    {
        await using var rig = await RedisRig.StartAsync(3);
        await Task.WhenAll(rig.Servers.Where((_, at) => at != without)
            .Select(static server => server.AskAsync("SET lock:k theirs EX 3600")));

        Assert.Equal(RevokeOutcome.Revoked, await rig.Service().RevokeAsync("k"));

        Assert.All(await Task.WhenAll(rig.Servers.Select(static server => server.GetAsync("lock:k"))), Assert.Null);
    }
}
