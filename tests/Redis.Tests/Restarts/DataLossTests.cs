using LockActors.Actors;
using LockActors.Engine;
using LockActors.Monitoring;
using LockActors.Redis.Scripts;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>One Redis restarts without its data, or fails over to a lagging replica. Each service stands for a
/// process.</summary>
public sealed class DataLossTests : OneRedisTestBase
{
    private const string Lock = "lock:forgotten";
    private static readonly LockKey Key = "forgotten";

    private readonly SimClock _clock = new();

    /// <summary>Before any client renews: that may take a third of its time to live.</summary>
    [RedisFact]
    public async Task Restart_WithoutData_HasItsLeasesRestoredAtOnce()
    {
        var service = Service();
        var grant = await service.TakeAsync(Key);

        await RestartAsync();

        await Poll.UntilAsync(
            async () => await ValueAsync() == grant.LeaseId.Reveal(), "the lease", LockRequests.Patience);
        Assert.InRange((await Plain.KeyTimeToLiveAsync(Lock))!.Value, TimeSpan.Zero, LockRequests.Ttl);
        await RenewAsync(service, grant, RenewOutcome.Renewed);
        Assert.Equal(grant.Token, (await service.GetAsync(Key)).Holder!.Token);
    }

    [RedisFact]
    public async Task Acquire_AfterARestart_WaitsUntilHoldersHadTheirTime()
    {
        var beforeRestart = TimeProvider.System.Monotonic();
        await RestartAsync();

        var early = await Service(LockRequests.Ttl, _clock).TryAsync(Key);
        Assert.Equal(LockOutcome.Unavailable, early.Outcome);
        Assert.Contains("(GracePeriod)", early.Cause, StringComparison.Ordinal);

        // Who has a lock needs the service all the same.
        var store = Store(LockRequests.Ttl, _clock);
        Assert.Null(await store.CheckAsync("spare"));
        await Poll.UntilAsync(
            async () => (await ((ILeaseStoreHealth)store).AskAsync())[0] is { Votes: false, VotesIn: not null },
            "the page to say so",
            LockRequests.Patience);

        // A short time it waits for, and so does a caller who does not want to wait for other holders.
        var waited = await Service(TimeSpan.FromSeconds(3)).TryAsync(Key);

        // Its time begins when that is over. Redis reports its uptime in whole seconds.
        Assert.InRange(waited.Grant!.CountedFrom - beforeRestart, TimeSpan.FromSeconds(2), TimeSpan.MaxValue);
    }

    /// <summary>The second permit is another process's, which has yet to put its lease back.</summary>
    [RedisFact]
    public async Task Permits_AfterARestart_DoNotGrowInTheGracePeriod()
    {
        var (service, other) = (Service(LockRequests.Ttl), Service(LockRequests.Ttl));
        var own = (await service.AcquireAsync(Key, LockRequests.In(LockMode.Semaphore)).Soon()).Grant!;
        Assert.True((await other.AcquireAsync(Key, LockRequests.In(LockMode.Semaphore)).Soon()).IsGranted);
        other.Dispose();
        await RestartAsync();
        await service.RenewSoonAsync(own);

        // A try-acquire is answered by Redis. A short wait could end before Redis is asked.
        var more = await service.AcquireAsync(
            Key, LockRequests.In(LockMode.Semaphore) with { Wait = TimeSpan.Zero }).Soon();

        Assert.False(more.IsGranted);
        Assert.Matches(@"^permits2:\w+ \d+ 1$", await ValueAsync());
    }

    /// <summary>A process that waits does not hear of renewals at the holder's.</summary>
    [RedisFact]
    public async Task Acquire_OfALockThatIsRenewedElsewhere_WaitsAlsoAfterARestart()
    {
        var (holder, other) = (Service(), Service(time: _clock));
        await other.ReleaseAsync(await other.TakeAsync("before"));
        await RestartAsync();
        var grant = await holder.TakeSoonAsync(Key);
        await AdvanceUntilAsync(other.TakeSoonAsync("after"));

        var waiting = other.AcquireAsync(Key, LockRequests.New(wait: LockRequests.Ttl * 10)).AsTask();
        for (var i = 0; i < 100; i++)
        {
            _clock.Advance(LockRequests.Ttl / 50);
            await RenewAsync(holder, grant, RenewOutcome.Renewed);
        }

        // Nor does it report that the lock was lost.
        Assert.False(waiting.IsCompleted);
        Assert.DoesNotContain(
            (await other.ActivityAsync(Key)).Events, static found => found.Kind == LockEventKind.Expired);
        await holder.ReleaseAsync(grant);
        await AdvanceUntilAsync(waiting);
        Assert.Equal(LockOutcome.Granted, (await waiting).Outcome);
    }

    /// <summary>The lease's own fencing token tells a lease that Redis lost from one that was removed.</summary>
    [RedisFact]
    public async Task Renew_OfALeaseThatWasRemoved_DoesNotBringItBack()
    {
        var service = Service();
        var grant = await service.TakeAsync(Key);

        await Plain.KeyDeleteAsync(Lock);

        await RenewAsync(service, grant, RenewOutcome.Lost);
        Assert.False(await Plain.KeyExistsAsync(Lock));
    }

    [RedisFact]
    public async Task Renew_OfALeaseThatRedisLost_WhereAnotherCameLater_IsLost()
    {
        var service = Service();
        var grant = await service.TakeAsync(Key);

        await Rig.FlushAsync();
        var other = Service();
        await other.ReleaseAsync(await other.TakeAsync(Key));

        await RenewAsync(service, grant, RenewOutcome.Lost);
    }

    /// <summary>A replica that lagged has leases whose end it did not hear of.</summary>
    [RedisFact]
    public async Task Acquire_WhereAnEndedLeaseIsStored_ReplacesIt()
    {
        var service = Service();
        var grant = await service.TakeAsync(Key);
        var fence = await Plain.StringGetAsync("{lock:forgotten}:fence");
        await service.ReleaseAsync(grant);

        await RestartAsync();
        await RevertAsync(grant, fence);

        await service.TakeSoonAsync(Key);
    }

    /// <summary>No new lease is granted in the grace period, so the stored one is older.</summary>
    [RedisFact]
    public async Task Renew_WhereTheLeaseOfAnotherProcessIsStoredAgain_RestoresIt()
    {
        var (first, second) = (Service(), Service(LockRequests.Ttl));
        var ended = await first.TakeAsync(Key);
        var fence = await Plain.StringGetAsync("{lock:forgotten}:fence");
        await first.ReleaseAsync(ended);
        var grant = await second.TakeAsync(Key);

        await RestartAsync();
        await Poll.UntilAsync(
            async () => await ValueAsync() == grant.LeaseId.Reveal(), "the lease", LockRequests.Patience);
        await RevertAsync(ended, fence);

        await RenewAsync(second, grant, RenewOutcome.Renewed);
        Assert.Equal(grant.LeaseId.Reveal(), await ValueAsync());
    }

    /// <summary>The process that released the older lease repeats that release after a failover.</summary>
    /// <param name="counter">The fencing counter of the older lease, which an outdated restore may have raised.</param>
    [RedisTheory]
    [InlineData("1001")]
    [InlineData("5000")]
    public async Task Restore_WhileTheOlderLeaseInItsWayIsRemoved_Succeeds(string counter)
    {
        var lease = LeaseWrites.Of(2) with { Verb = StoreVerb.Extend };
        var store = await StoreWithAnOlderLeaseAsync(onRead: () =>
        {
            Plain.StringSetRange($"{{{Lock}}}:fence", 0, counter, CommandFlags.FireAndForget);
            Plain.KeyDelete(Lock, CommandFlags.FireAndForget);
            return null;
        });

        Assert.Equal(StoreOutcome.Done, (await store.ExtendAsync(Key, lease)).Outcome);
        Assert.Equal(lease.Lease.Reveal(), await ValueAsync());
    }

    /// <summary>A refusal would end the lease, whereas a failure is retried.</summary>
    [RedisFact]
    public async Task Restore_ThatCannotReadTheLeaseInItsWay_FailsWithoutARefusal()
    {
        var store = await StoreWithAnOlderLeaseAsync(
            onRead: static () => Task.FromException<RedisResult>(new IOException("The connection broke.")));

        var reply = await store.ExtendAsync(Key, LeaseWrites.Of(2) with { Verb = StoreVerb.Extend });

        Assert.Equal(StoreOutcome.Failed, reply.Outcome);
    }

    [RedisFact]
    public async Task Restore_WhoseProbeOfTheGracePeriodFails_FailsWithoutARefusal()
    {
        ILeaseStore? store = null;
        var isBroken = false;
        store = await StoreWithAnOlderLeaseAsync(
            onRead: () =>
            {
                Volatile.Write(ref isBroken, true);
                ((RedisLeaseStore)store!).Grace!.Monitor.Invalidate();
                return null;
            },
            isBroken: () => Volatile.Read(ref isBroken));

        var reply = await store.ExtendAsync(Key, LeaseWrites.Of(2) with { Verb = StoreVerb.Extend });

        Assert.Equal(StoreOutcome.Failed, reply.Outcome);
        Assert.Contains("grace period", reply.Cause, StringComparison.Ordinal);
    }

    /// <summary>The other process finds the lease missing before its holder has restored it.</summary>
    [RedisFact]
    public async Task Lock_ThatWasRestoredAndReleased_IsFreeForAProcessThatSawItMissing()
    {
        var (holder, other) = (Rig.Service(), Rig.Service());
        var grant = await holder.TakeAsync(Key);
        Assert.Equal(LockOutcome.Busy, (await other.TryAsync(Key)).Outcome);
        await Plain.KeyDeleteAsync([Lock, "{lock:forgotten}:fence"]);
        Assert.Equal(LockOutcome.Busy, (await other.TryAsync(Key)).Outcome);

        await holder.RenewSoonAsync(grant);
        await holder.ReleaseAsync(grant);

        Assert.True((await other.TakeAsync(Key)).Token > grant.Token);
    }

    /// <summary>A hand-off that Redis lost left the lease before it.</summary>
    [RedisFact]
    public async Task Renew_WhereTheLeaseBeforeIsStoredAgain_RestoresIt()
    {
        var service = Service();
        var first = await service.TakeAsync(Key);
        var fence = await Plain.StringGetAsync("{lock:forgotten}:fence");
        var next = service.AcquireAsync(Key, LockRequests.New(wait: LockRequests.Ttl)).AsTask();
        await service.ReleaseAsync(first);
        var grant = (await next.Soon()).Grant!;

        await RevertAsync(first, fence);

        await RenewAsync(service, grant, RenewOutcome.Renewed);
        Assert.Equal(grant.LeaseId.Reveal(), await ValueAsync());
    }

    private LocalLockService Service(TimeSpan grace = default, TimeProvider? time = null) =>
        new(new LocalLockOptions { Store = Store(grace, time) }, time);

    private ILeaseStore Store(TimeSpan grace, TimeProvider? time) => Rig.Store(
        options => options with { YoungMasters = YoungMasters.Exclude, GracePeriod = grace }, time: time);

    /// <summary>A store in its grace period, whose Redis has an older lease of another process.</summary>
    /// <param name="onRead">Runs before the store reads the lock. It returns the reply, or null to ask Redis.</param>
    /// <param name="isBroken">Whether all other scripts fail.</param>
    private async Task<ILeaseStore> StoreWithAnOlderLeaseAsync(
        Func<Task<RedisResult>?> onRead, Func<bool>? isBroken = null)
    {
        await RestartAsync();
        Assert.Equal(StoreOutcome.Done, (await Rig.Store().PlaceAsync(Key, LeaseWrites.Of(1))).Outcome);
        var database = Interposed.BeforeAny(Plain, (method, arguments) =>
            arguments is [_, _, RedisValue[] and [var verb, ..], _] && verb == $"{LeaseVerbs.Load.Letter}"
                ? onRead()
                : method == nameof(IDatabase.ScriptEvaluateAsync) && isBroken?.Invoke() == true
                    ? Task.FromException<RedisResult>(new IOException("The connection broke."))
                    : null);
        var connection = Interposed.BeforeAny(
            Plain.Multiplexer, (method, _) => method == nameof(IConnectionMultiplexer.GetDatabase) ? database : null);
        return Rig.Store(options => options with
        {
            Masters = [],
            Connections = [() => connection],
            YoungMasters = YoungMasters.Exclude,
            GracePeriod = LockRequests.Ttl,
        });
    }

    private Task AdvanceUntilAsync(Task ended) => Poll.UntilAsync(
        () =>
        {
            _clock.Advance(0.1);
            return ended.IsCompleted;
        },
        "the lock",
        LockRequests.Patience);

    private async Task<RedisValue> ValueAsync() => await Plain.StringGetAsync(Lock);

    /// <summary>Restores an earlier lease and its fence record in one step, as a failover does. A service that rewrites
    /// its lease in the background must not see one without the other.</summary>
    private async Task RevertAsync(LockGrant earlier, RedisValue fence)
    {
        var both = Plain.CreateTransaction();
        _ = both.StringSetAsync(Lock, earlier.LeaseId.Reveal(), LockRequests.Ttl);
        _ = both.StringSetAsync("{lock:forgotten}:fence", fence, LockRequests.Ttl);
        Assert.True(await both.ExecuteAsync());
    }

    /// <summary>The plain connection would take its time after that.</summary>
    private protected override Task<RedisRig> StartRigAsync() => RedisRig.StartWithForeignKeysAsync();

    private async Task RestartAsync()
    {
        await Rig.WipeAsync(() => Rig.Server.RestartAsync(keepData: false));
        Plain = await Rig.PlainAsync();
    }

    private static async Task RenewAsync(LocalLockService service, LockGrant grant, RenewOutcome outcome) =>
        Assert.Equal(outcome, (await service.RenewAsync(Key, grant.LeaseId, LockRequests.Ttl)).Outcome);
}
