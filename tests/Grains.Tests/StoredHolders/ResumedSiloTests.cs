using LockActors.Actors;
using LockActors.TestKit;
using static LockActors.Grains.Tests.StoredHolders.ActorsOnOneStore;

namespace LockActors.Grains.Tests.StoredHolders;

/// <summary>A silo that has resumed and its standby both serve a lock for a moment.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ResumedSiloTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public static TheoryData<StoreKind, LockMode> Locks => InEveryStore(LockMode.Shared, LockMode.Semaphore);

    public static TheoryData<StoreKind, LockMode> LocksOfEveryMode => InEveryStore(Enum.GetValues<LockMode>());

    [RedisTheory]
    [MemberData(nameof(Locks))]
    public async Task Grants_ThatAreNeverConfirmed_EndEarlyAtAnotherActivation(StoreKind store, LockMode mode)
    {
        await using var actors = await StartAsync(store);
        await GrantToWaitersAsync(Resume(actors), mode);

        Assert.Equal(LockOutcome.Granted, await TryAfterConfirmWindowAsync(actors));
    }

    [RedisTheory]
    [MemberData(nameof(Locks))]
    public async Task Grant_ThatIsConfirmed_KeepsItsTtlAtAnotherActivation(StoreKind store, LockMode mode)
    {
        await using var actors = await StartAsync(store);
        var resumed = Resume(actors);
        var lease = await GrantToWaitersAsync(resumed, mode);

        var replies = await Task.WhenAll(resumed.ConfirmAsync(lease).AsTask(), resumed.ConfirmAsync(lease).AsTask());

        Assert.All(replies, static reply => Assert.Equal(Ttl, reply.ValidFor));
        Assert.Equal(LockOutcome.Busy, await TryAfterConfirmWindowAsync(actors));
    }

    [RedisTheory]
    [MemberData(nameof(Locks))]
    public async Task Grant_ToALateCallThatHasJoinedAnOutdatedLease_EndsEarly(StoreKind store, LockMode mode)
    {
        await using var actors = await StartAsync(store);
        var resumed = Resume(actors);
        var outdated = await TakeAsync(resumed, Request(mode));
        await actors.Activate().ReleaseAsync(outdated);

        await resumed.AcquireAsync(Request(mode) with { Wait = Ttl, Hold = TimeSpan.Zero, NeedsConfirm = true });

        // A standby passes its releases on.
        await resumed.ReleaseAsync(outdated);
        await Poll.UntilAsync(async () => await resumed.DescribeAsync() is { Holder: not null }, "the grant", Patience);
        Assert.Equal(LockOutcome.Granted, await TryAfterConfirmWindowAsync(actors));
    }

    [RedisTheory]
    [MemberData(nameof(Locks))]
    public async Task Lease_ThatAStandbyHasClaimedBackAndEnded_DoesNotCountAsLost(StoreKind store, LockMode mode)
    {
        await using var actors = await StartAsync(store);
        var standby = actors.Activate();
        var resumed = Resume(actors);
        await resumed.DescribeAsync();
        var first = await TakeAsync(standby, Request(mode));
        var second = await TakeAsync(resumed, Request(mode));

        await standby.ReleaseAsync(first);
        await standby.ReleaseAsync(second);

        Assert.Equal(LockOutcome.Granted, (await resumed.AcquireAsync(Request(LockMode.Exclusive))).Outcome);
    }

    [RedisTheory]
    [MemberData(nameof(Locks))]
    public async Task Release_OfALeaseThatAStandbyHasClaimed_HandsTheLockToAWriter(StoreKind store, LockMode mode)
    {
        await using var actors = await StartAsync(store);
        var resumed = Resume(actors);
        var lease = await TakeAsync(resumed, Request(mode));
        await RenewAsync(actors.Activate(), lease);
        var writer = resumed.AcquireAsync(Request(LockMode.Exclusive) with { Wait = Ttl }).AsTask();

        await resumed.ReleaseAsync(lease);

        Assert.Equal(LockOutcome.Granted, (await writer.WaitAsync(Patience)).Outcome);
    }

    [RedisTheory]
    [MemberData(nameof(LocksOfEveryMode))]
    public async Task Grant_ToAWaiterAtBoth_IsNotConfirmedWithoutACall(StoreKind store, LockMode mode)
    {
        await using var actors = await StartAsync(store);
        var resumed = Resume(actors);
        var clock = (SimClock)actors.LastTable.Time;
        var standby = Resume(actors);
        await GrantToWaiterAtBothAsync(actors, resumed, standby, mode);

        // The store keeps real time, so the holder must be loaded before this clock moves.
        await resumed.DescribeAsync();
        clock.Advance(2 * LockLimits.Default.ConfirmWindow);

        Assert.Equal(LockOutcome.Granted, (await resumed.AcquireAsync(Request(LockMode.Exclusive))).Outcome);
    }

    [RedisTheory]
    [MemberData(nameof(LocksOfEveryMode))]
    public async Task Grant_ToAWaiterAtBoth_IsConfirmedByItsNextPoll(StoreKind store, LockMode mode)
    {
        await using var actors = await StartAsync(store);
        var (resumed, standby) = (Resume(actors), Resume(actors));
        var request = await GrantToWaiterAtBothAsync(actors, resumed, standby, mode);

        var grant = (await standby.AcquireAsync(request)).Grant;

        Assert.True(grant?.Confirmed);
        Assert.InRange(grant!.ValidFor, Ttl, 1.1 * Ttl);
        Assert.Equal(LockOutcome.Busy, await TryAfterConfirmWindowAsync(actors));
    }

    [RedisTheory]
    [MemberData(nameof(Locks))]
    public async Task Standby_WhoseReleasedLeaseWasReplacedElsewhere_LeavesAtOnce(StoreKind store, LockMode mode)
    {
        await using var actors = await StartAsync(store);
        var (standby, resumed) = (actors.Activate(), Resume(actors));
        var writer = await TakeAsync(standby, Request(LockMode.Exclusive));
        var waiter = TakeAsync(standby, Request(mode) with { Wait = Ttl });
        await resumed.ReleaseAsync(writer);
        await TakeAsync(resumed, Request(mode));
        await standby.ReleaseAsync(writer);
        await waiter.WaitAsync(Patience);

        Assert.Null(await Record.ExceptionAsync(() => standby.BeginDrain(movesOn: true).WaitAsync(Patience)));
    }

    [Fact]
    public async Task Standby_ThatHasLoadedAProvisionalGrant_KeepsItsKey()
    {
        await using var actors = await StartAsync(StoreKind.GrainStorage);
        await GrantToWaitersAsync(Resume(actors), LockMode.Shared);
        var standby = actors.Activate();

        await TakeAsync(standby, Request(LockMode.Shared));

        Assert.False(standby.TryStopGranting());
    }

    [Fact]
    public async Task Grants_LongAfterASilence_AreRecordedForTheirTtl()
    {
        await using var actors = await StartAsync(StoreKind.GrainStorage);
        var resumed = Resume(actors);
        ((SimClock)actors.LastTable.Time).Advance(2 * LockLimits.Default.LivenessWindow);

        await GrantToWaitersAsync(resumed, LockMode.Shared);

        Assert.Equal(LockOutcome.Busy, await TryAfterConfirmWindowAsync(actors));
    }

    private static TheoryData<StoreKind, LockMode> InEveryStore(params LockMode[] modes)
    {
        var locks = new TheoryData<StoreKind, LockMode>();
        foreach (var store in Enum.GetValues<StoreKind>())
        {
            Array.ForEach(modes, mode => locks.Add(store, mode));
        }

        return locks;
    }

    private static LockRequest Request(LockMode mode) =>
        Permit(mode == LockMode.Semaphore ? 4 : 0) with { Mode = mode };

    private static LockActor Resume(ActorsOnOneStore actors)
    {
        var actor = actors.Activate();
        actors.LastTable.OnSilenceEnded();

        // The stores keep real time, so the load that follows a silence must not be in flight when this clock jumps.
        ((SimClock)actors.LastTable.Time).Advance(2);
        return actor;
    }

    /// <summary>Grants in all three ways: with a new lease, in its batch, and by joining it.</summary>
    /// <returns>The lease id of the last holder.</returns>
    private static async Task<LeaseId> GrantToWaitersAsync(LockActor actor, LockMode mode)
    {
        var writer = await TakeAsync(actor, Request(LockMode.Exclusive));
        await actor.AcquireAsync(Waiter() with { Hold = TimeSpan.Zero });
        var follower = TakeAsync(actor, Waiter());
        await actor.ReleaseAsync(writer);
        await follower;
        return await TakeAsync(actor, Waiter() with { WaitedFor = TimeSpan.FromSeconds(1) });

        LockRequest Waiter() => Request(mode) with { Wait = Ttl, NeedsConfirm = true };
    }

    /// <summary>The standby answers the request as queued, and only then loads its provisional grant.</summary>
    private static async Task<LockRequest> GrantToWaiterAtBothAsync(
        ActorsOnOneStore actors, LockActor resumed, LockActor standby, LockMode mode)
    {
        var writer = await TakeAsync(resumed, Request(LockMode.Exclusive));
        var request = Request(mode) with { Wait = Ttl, NeedsConfirm = true };
        var granting = TakeAsync(resumed, request);
        await resumed.ReleaseAsync(writer);
        await granting;

        request = request with { Hold = TimeSpan.Zero, WaitedFor = TimeSpan.FromSeconds(1), Caller = new() };

        // Grain storage is read before the first write, and the call stays open for 100 ms of that load.
        var load = new TaskCompletionSource();
        actors.Rows.BeforeRead = () => load.Task;
        var call = standby.AcquireAsync(request).AsTask();
        ((SimClock)actors.LastTable.Time).Advance(0.1);
        Assert.Equal(LockOutcome.Queued, (await call.WaitAsync(Patience)).Outcome);
        load.SetResult();

        await standby.DescribeAsync();
        await standby.DescribeAsync();
        return request;
    }

    /// <summary>Lets a new activation load the holders, and try to take the lock after the confirm window.</summary>
    private static async Task<LockOutcome> TryAfterConfirmWindowAsync(ActorsOnOneStore actors)
    {
        await actors.CrashAsync();
        var next = actors.Activate();
        await next.DescribeAsync();
        ((SimClock)actors.LastTable.Time).Advance(2 * LockLimits.Default.ConfirmWindow);
        return (await next.AcquireAsync(Request(LockMode.Exclusive))).Outcome;
    }
}
