using LockActors.Actors;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Grains.Tests;

/// <summary>A process gets more acquires than its store or its cluster can serve.</summary>
public sealed class OverloadTests
{
    private static readonly int Bound = AcquireGate.Capacity;
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(9);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly SimClock _clock = new();
    private readonly StalledStore _store;

    public OverloadTests() => _store = new(_clock);

    [Fact]
    public async Task Acquires_BeyondTheBound_WaitWhileHoldersAreServed()
    {
        using var service = Local();
        var held = (await service.AcquireAsync("held", Request(Ttl))).Grant!;
        _store.Stall();

        var burst = Burst(service, 3 * Bound, Ttl);
        var waiter = service.AcquireAsync("held", Request(Ttl));

        Assert.Equal(Bound, _store.Stalled);
        Assert.Equal(RenewOutcome.Renewed, (await service.RenewAsync("held", held.LeaseId, Ttl).Soon()).Outcome);
        await service.ReleaseAsync("held", held.LeaseId).Soon();
        Assert.True((await waiter.Soon()).IsGranted);
        _store.Resume();
        Assert.All(await Task.WhenAll(burst).Soon(), static reply => Assert.True(reply.IsGranted));
    }

    [Theory]
    [InlineData(0, 4)]
    [InlineData(2, 2)]
    public async Task Acquire_ThatIsNotAdmittedInTime_IsUnavailableAndLeavesNothing(int wait, int endsAfter)
    {
        using var service = Local();
        _store.Stall();
        var burst = Burst(service, 10 * Bound, Ttl);
        var shed = service.AcquireAsync("last", Request(TimeSpan.FromSeconds(wait)));

        _clock.Advance(endsAfter);

        var reply = await shed.Soon();
        Assert.Equal(LockOutcome.Unavailable, reply.Outcome);
        Assert.Contains("overloaded", reply.Cause, StringComparison.Ordinal);
        _store.Resume();
        await Task.WhenAll(burst).Soon();
        Assert.Equal(LockState.Free, (await service.GetAsync("last")).State);
    }

    [Fact]
    public async Task Waiters_OfKeysThatAnotherProcessHolds_DoNotUseUpTheBound()
    {
        using var other = Local();
        using var service = Local();
        await Task.WhenAll(Burst(other, 2 * Bound, Ttl)).Soon();

        var waiters = Burst(service, 2 * Bound, Ttl);

        Assert.True((await service.AcquireAsync("free", Request(TimeSpan.Zero)).Soon()).IsGranted);
        Assert.DoesNotContain(waiters, static waiter => waiter.IsCompleted);
    }

    [Fact]
    public async Task Acquires_OverOrleans_AreSentOnlyUpToTheBound()
    {
        var sent = 0;
        var open = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var cluster = await ApplicationCluster.StartAsync(
            [true], client: client => client.AddOutgoingGrainCallFilter(HoldBackAsync));
        using var service = new OrleansLockService(cluster.Client, time: _clock);
        var held = (await service.AcquireAsync("held", Request(Ttl))).Grant!;

        var burst = Burst(service, Bound + 50, TimeSpan.Zero);

        Assert.Equal(RenewOutcome.Renewed, (await service.RenewAsync("held", held.LeaseId, Ttl).Soon()).Outcome);
        Assert.Equal(Bound, Volatile.Read(ref sent));
        open.SetResult();
        Assert.All(await Task.WhenAll(burst).Soon(), static reply => Assert.True(reply.IsGranted));

        async Task HoldBackAsync(IOutgoingGrainCallContext call)
        {
            if (call.MethodName == nameof(ILockGrain.AcquireAsync) && call.TargetId.Key.ToString() != "held")
            {
                Interlocked.Increment(ref sent);
                await open.Task;
            }

            await call.Invoke();
        }
    }

    /// <summary>An overloaded silo grants the first call too late for its client, and turns the later ones away.
    /// </summary>
    [Fact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Acquire_ThatIsRefusedAfterAnUnansweredCall_LeavesNoLease()
    {
        var wait = TimeSpan.FromSeconds(1);
        var calls = 0;
        await using var cluster = await ApplicationCluster.StartAsync(
            [true], client: client => client.AddOutgoingGrainCallFilter(OverloadAsync));
        using var service = new OrleansLockService(cluster.Client, time: _clock);

        var acquire = service.AcquireAsync("key", Request(wait)).AsTask();
        await Poll.UntilAsync(
            () =>
            {
                _clock.AdvanceToNextTimer(wait);
                return acquire.IsCompleted;
            },
            "the acquire to end",
            Patience);

        Assert.Equal(LockOutcome.Unavailable, (await acquire).Outcome);
        Assert.InRange(calls, 2, int.MaxValue);
        await Poll.UntilAsync(
            async () => (await service.GetAsync("key")).State == LockState.Free, "the lease to end", Patience);

        async Task OverloadAsync(IOutgoingGrainCallContext call)
        {
            var isAcquire = call.MethodName == nameof(ILockGrain.AcquireAsync);
            if (isAcquire && Interlocked.Increment(ref calls) > 1)
            {
                call.Result = new AcquireResult { Outcome = LockOutcome.Unavailable };
                return;
            }

            await call.Invoke();
            if (isAcquire)
            {
                throw new TimeoutException();
            }
        }
    }

    /// <summary>The grant of a waiter is provisional, and an overloaded client may confirm it too late.</summary>
    [Theory]
    [InlineData(false, "did not confirm")]
    [InlineData(true, "lost lock")]
    public async Task Grant_ThatExpires_IsLoggedAsLostOnlyIfItWasConfirmed(bool confirms, string logged)
    {
        using var log = new LogLines(LogLevel.Information);
        using var service = new LocalLockService(new() { Store = _store, Audit = log }, _clock);
        var held = (await service.AcquireAsync("key", Request(Ttl)).Soon()).Grant!;
        var acquire = service.AcquireAsync("key", Request(Ttl) with { NeedsConfirm = true });
        await service.ReleaseAsync("key", held.LeaseId).Soon();
        var grant = (await acquire.Soon()).Grant!;
        Assert.False(grant.Confirmed);
        if (confirms)
        {
            await service.ConfirmAsync("key", grant.LeaseId).Soon();
        }

        _clock.Advance(2 * Ttl);

        await Poll.UntilAsync(() => !log.All.IsEmpty, "the expiry to be logged", Patience);
        Assert.Contains(logged, Assert.Single(log.All), StringComparison.Ordinal);
    }

    private static LockRequest Request(TimeSpan wait) => new() { Id = RequestId.New(), Ttl = Ttl, Wait = wait };

    private static Task<AcquireReply>[] Burst(ILockService service, int count, TimeSpan wait) =>
        [.. Enumerable.Range(0, count).Select(each => service.AcquireAsync($"k{each}", Request(wait)).AsTask())];

    private LocalLockService Local() => new(new() { Store = _store }, _clock);
}
