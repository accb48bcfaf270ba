using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A lease that one process has revoked or released is never restored by the process that granted it.
/// </summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class RevokedLeaseTests
{
    private const string Lock = "lock:revoked";
    private const string Fence = "{lock:revoked}:fence";
    private static readonly LockKey Key = "revoked";

    public static TheoryData<LockMode> Modes => [LockMode.Exclusive, LockMode.Shared, LockMode.Semaphore];

    [RedisTheory]
    [MemberData(nameof(Modes))]
    public async Task Renew_AfterARevokeAndARestartWithAllData_IsLost(LockMode mode)
    {
        await using var rig = await RedisRig.StartAsync(options: new() { Durable = true });
        var holder = rig.Service(WithGracePeriod);
        var grant = await TakeAsync(holder, mode);
        await RevokeByAProcessThatEndsAsync(rig);

        await rig.Server.RestartAsync(keepData: true);

        Assert.Equal(RenewOutcome.Lost, await RenewAsync(holder, grant));
        Assert.Equal("0", await rig.Server.AskAsync($"EXISTS {Lock}"));
    }

    [RedisFact]
    public async Task Lease_AfterAReleaseElsewhereAndARestartWithAllData_IsNotRestored()
    {
        await using var rig = await RedisRig.StartAsync(options: new() { Durable = true });
        var granting = rig.Service(WithGracePeriod);
        var grant = await granting.TakeAsync(Key);
        await rig.Service().ReleaseAsync(grant);

        await rig.Server.RestartAsync(keepData: true);

        Assert.Equal(RenewOutcome.Lost, await RenewAsync(granting, grant));
        Assert.Equal("0", await rig.Server.AskAsync($"EXISTS {Lock}"));
    }

    [RedisTheory]
    [MemberData(nameof(Modes))]
    public async Task Revoke_ThatAFailoverUndid_IsRepeated(LockMode mode)
    {
        await using var pair = await ReplicatedRedis.StartAsync();
        await using var address = RedisPath.To(pair.Master);
        await using var rig = new RedisRig { Servers = [] };
        var (holder, revoking) = (rig.Service(Over(address)), rig.Service(Over(address)));
        var grant = await TakeAsync(holder, mode);
        await pair.UntilCaughtUpAsync();
        pair.Path.Cut();
        Assert.Equal(RevokeOutcome.Revoked, await revoking.RevokeAsync(Key));

        await pair.FailOverAsync();
        address.LeadTo(pair.Master);

        await UntilRevokedAsync(pair.Master);
        Assert.Equal(RenewOutcome.Lost, await RenewAsync(holder, grant));
    }

    /// <summary>The replica may lack a revoke, whose repetition would end the new holder too.</summary>
    [RedisTheory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task SharedLease_ThatAPromotedReplicaHas_AdmitsNoHolderInTheGracePeriod(LockMode mode)
    {
        await using var pair = await ReplicatedRedis.StartAsync();
        await using var address = RedisPath.To(pair.Master);
        await using var rig = new RedisRig { Servers = [] };
        var holder = rig.Service(Over(address));
        var (staying, leaving) = (await TakeAsync(holder, mode), await TakeAsync(holder, mode));
        await pair.UntilCaughtUpAsync();
        await pair.FailOverAsync();
        address.LeadTo(pair.Master);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(holder, staying));

        // A new lease makes the process probe the server. Only a write after that is certain to close the lease.
        Assert.Equal(LockOutcome.Unavailable, (await TryAsync("other")).Outcome);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(holder, staying));
        await holder.ReleaseAsync(leaving);

        Assert.Equal(LockOutcome.Unavailable, (await TryAsync(Key)).Outcome);

        async Task<AcquireReply> TryAsync(LockKey key) =>
            await holder.AcquireAsync(key, LockRequests.In(mode) with { Wait = TimeSpan.Zero }).Soon();
    }

    /// <summary>The second nested acquire follows a write so closely that it would not ask the store.</summary>
    [RedisFact]
    public async Task Scope_ThatAPromotedReplicaHas_IsNotReenteredInTheGracePeriod()
    {
        await using var pair = await ReplicatedRedis.StartAsync();
        await using var address = RedisPath.To(pair.Master);
        await using var rig = new RedisRig { Servers = [] };
        var holder = rig.Service(Over(address));
        var outer = (await TryAsync(Key)).Grant!;
        Assert.Equal(LockOutcome.Granted, (await TryAsync(Key)).Outcome);
        await pair.UntilCaughtUpAsync();
        await pair.FailOverAsync();
        address.LeadTo(pair.Master);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(holder, outer));

        // A new lease makes the process probe the server.
        Assert.Equal(LockOutcome.Unavailable, (await TryAsync("other")).Outcome);
        Assert.Equal(LockOutcome.Unavailable, (await TryAsync(Key)).Outcome);
        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(holder, outer));
        Assert.Equal(LockOutcome.Unavailable, (await TryAsync(Key)).Outcome);

        async Task<AcquireReply> TryAsync(LockKey key) => await holder.AcquireAsync(
            key,
            LockRequests.In(LockMode.Exclusive) with { Wait = TimeSpan.Zero, ReentrancyScope = Some.Scope("nested") })
            .Soon();
    }

    /// <summary>A standby that has started after the data loss restores nothing, so its writes need the lease to exist.
    /// </summary>
    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task SharedLease_ThatAStandbyExtends_AdmitsNoHolderInTheGracePeriod(bool hasPermits)
    {
        await using var pair = await ReplicatedRedis.StartAsync();
        await using var address = RedisPath.To(pair.Master);
        await using var rig = new RedisRig { Servers = [] };
        var store = rig.Store(Over(address));
        var write = SharedLeaseWrites.Place(hasPermits);
        Assert.Equal(StoreOutcome.Done, (await store.PlaceAsync(Key, write)).Outcome);
        var extension = SharedLeaseWrites.Join(write, atStandby: true);
        Assert.False((await store.ExtendAsync(Key, extension)).AdmitsNoHolder);
        await pair.UntilCaughtUpAsync();
        await pair.FailOverAsync();
        address.LeadTo(pair.Master);
        await Poll.UntilAsync(
            async () => (await store.ExtendAsync(Key, SharedLeaseWrites.Join(write, atStandby: false))).AdmitsNoHolder,
            "the grace period",
            TimeSpan.FromSeconds(30));

        var reply = await store.ExtendAsync(Key, extension);

        Assert.Equal((StoreOutcome.Done, true), (reply.Outcome, reply.AdmitsNoHolder));
    }

    /// <summary>A process may revoke before its first probe has read the marker. Here no probe can read it, so the
    /// process has no earlier marker to compare with that of the new master.</summary>
    [RedisFact]
    public async Task Revoke_BeforeTheFirstProbe_IsRepeatedAfterAFailover()
    {
        await using var pair = await ReplicatedRedis.StartAsync();
        await using var address = RedisPath.To(pair.Master);
        await using var rig = new RedisRig { Servers = [] };
        var holder = rig.Service(Over(address));
        var grant = await holder.TakeAsync(Key);
        await pair.UntilCaughtUpAsync();
        pair.Path.Cut();
        await pair.Master.AskAsync("RPUSH unreadable list");
        await pair.Master.AskAsync("RENAME unreadable {lock:}:server");
        Assert.Equal(RevokeOutcome.Revoked, await rig.Service(Over(address)).RevokeAsync(Key));

        await pair.FailOverAsync();
        address.LeadTo(pair.Master);

        await UntilRevokedAsync(pair.Master);
        Assert.Equal(RenewOutcome.Lost, await RenewAsync(holder, grant));
    }

    [RedisFact]
    public async Task Revoke_ThatARestartWithoutDataUndid_IsRepeated()
    {
        await using var rig = await RedisRig.StartAsync();
        var (holder, revoking) = (rig.Service(WithGracePeriod), rig.Service(WithGracePeriod));
        var grant = await holder.TakeAsync(Key);
        Assert.Equal(RevokeOutcome.Revoked, await revoking.RevokeAsync(Key));

        await rig.Server.RestartAsync(keepData: false);

        await UntilRevokedAsync(rig.Server);
        Assert.Equal(RenewOutcome.Lost, await RenewAsync(holder, grant));
    }

    [RedisTheory]
    [MemberData(nameof(Modes))]
    public async Task RepeatedRevoke_LeavesALaterLease(LockMode mode)
    {
        await using var rig = await RedisRig.StartAsync();
        var (holder, revoking) = (rig.Service(WithGracePeriod), rig.Service(WithGracePeriod));
        await TakeAsync(rig.Service(), mode);
        Assert.Equal(RevokeOutcome.Revoked, await revoking.RevokeAsync(Key));
        var later = await TakeAsync(holder, mode);

        // Revokes are repeated in their order, so the second one shows that the first was.
        await rig.Service().TakeAsync("second");
        Assert.Equal(RevokeOutcome.Revoked, await revoking.RevokeAsync("second"));
        await rig.Server.RestartAsync(keepData: false);
        await Poll.UntilAsync(
            async () => await rig.Server.AskAsync("EXISTS {lock:second}:fence") == "1",
            "the repeated revokes",
            LockRequests.Patience);

        Assert.Equal(RenewOutcome.Renewed, await RenewAsync(holder, later));
    }

    [RedisFact]
    public async Task Revoke_WhileAnAwaitedReplicaIsCutOff_IsNotReportedAsDone()
    {
        await using var pair = await ReplicatedRedis.StartAsync();
        await using var address = RedisPath.To(pair.Master);
        await using var rig = new RedisRig { Servers = [] };
        await rig.Service(Over(address)).TakeAsync(Key);
        var revoking = rig.Service(options => RedisRig.Hurried(Over(address)(options)) with { Replicas = 1 });
        pair.Path.Cut();

        Assert.Equal(RevokeOutcome.Unavailable, await revoking.RevokeAsync(Key));
    }

    /// <summary>A renewal writes a missing lease to each master, and counts on that from the next renewal on.
    /// </summary>
    [RedisFact]
    public async Task Renew_OnAQuorumAfterARevoke_WritesTheLeaseToNoMaster()
    {
        await using var rig = await RedisRig.StartAsync(masters: 2);
        var lease = LeaseWrites.Of(1);
        await rig.Store().PlaceAsync(Key, lease);
        await RevokeByAProcessThatEndsAsync(rig);

        var master = await ((RedisLeaseStore)rig.Store(masters: 1)).Master.RunAsync(
            new RedisCommands(new()).Extend(Key, lease, MissingLeasePolicy.Place), LockRequests.Patience);

        Assert.Equal(MasterResultCode.FenceTooLow, master.Answer);
    }

    /// <summary>Without its fencing counter, the revoked lease would count as one that Redis has lost.</summary>
    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task FencingCounter_OfARevokedLease_IsNotShortenedByAnInstanceWithLessRetention(bool shortFences)
    {
        await using var rig = await RedisRig.StartAsync();
        var brief = TimeSpan.FromSeconds(30);
        var other = rig.Service(
            options => options with { MaxTtl = brief, FenceRetention = brief, ShortFences = shortFences });
        await rig.Service().TakeAsync(Key, TimeSpan.FromMinutes(10));

        Assert.Equal(RevokeOutcome.Revoked, await other.RevokeAsync(Key));
        var grant = await other.TakeAsync(Key, brief);
        Assert.Equal(RenewOutcome.Renewed, (await other.RenewAsync(Key, grant.LeaseId, brief)).Outcome);
        await other.ReleaseAsync(grant);

        var left = await (await rig.PlainAsync()).KeyTimeToLiveAsync(Fence);
        Assert.InRange(left!.Value, TimeSpan.FromMinutes(60), TimeSpan.FromMinutes(70));
    }

    private static RedisLeaseOptions WithGracePeriod(RedisLeaseOptions options) =>
        options with { YoungMasters = YoungMasters.Exclude, GracePeriod = TimeSpan.FromMinutes(5) };

    private static Func<RedisLeaseOptions, RedisLeaseOptions> Over(RedisPath address) =>
        options => WithGracePeriod(options) with { Masters = [$"{address.EndPoint},{PatientRedis.Words}"] };

    private static async Task<LockGrant> TakeAsync(LocalLockService service, LockMode mode) =>
        (await service.AcquireAsync(Key, LockRequests.In(mode)).Soon()).Grant!;

    /// <summary>The process cannot repeat its revoke.</summary>
    private static async Task RevokeByAProcessThatEndsAsync(RedisRig rig)
    {
        var store = rig.Store();
        Assert.Equal(RevokeOutcome.Revoked, await rig.Service(store).RevokeAsync(Key));
        await ((IAsyncDisposable)store).DisposeAsync();
    }

    /// <summary>A revoke leaves a fencing counter that describes no lease.</summary>
    private static Task UntilRevokedAsync(RedisServer server) => Poll.UntilAsync(
        async () => await server.AskAsync($"EXISTS {Fence}") == "1"
            && !(await server.AskAsync($"GET {Fence}")).Contains('|', StringComparison.Ordinal),
        "the revoke",
        LockRequests.Patience / 2);

    private static async Task<RenewOutcome> RenewAsync(LocalLockService service, LockGrant grant)
    {
        var outcome = RenewOutcome.Unavailable;
        await Poll.UntilAsync(
            async () => (outcome = (await service.RenewAsync(Key, grant.LeaseId, 3 * LockRequests.Ttl)).Outcome)
                != RenewOutcome.Unavailable,
            "an answer to the renewal",
            LockRequests.Patience);
        return outcome;
    }
}
