using System.Collections.Concurrent;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using NSubstitute;
using NSubstitute.Extensions;

namespace LockActors.Grains.Tests;

/// <summary>Calls without an answer, as when a gateway or a silo is lost with the message.</summary>
public sealed class UnresponsiveGrainTests
{
    [Fact]
    public async Task Acquire_AfterAFailedCall_WaitsForTheRetryInterval()
    {
        var (clock, calls) = (new SimClock(), new ConcurrentQueue<TimeSpan>());
        var grain = Substitute.For<ILockGrain>();
        grain.ReturnsForAll(_ =>
        {
            calls.Enqueue(clock.Now);
            return ValueTask.FromException<AcquireResult>(new TimeoutException());
        });
        var options = new OrleansLockOptions { RetryInterval = TimeSpan.FromSeconds(10) };
        using var service = new OrleansLockService(Grains(grain), options, clock);

        _ = service.AcquireAsync("silent", new() { Id = RequestId.New(), Wait = TimeSpan.FromHours(9) }).AsTask();
        await Poll.UntilAsync(
            () =>
            {
                clock.Advance(0.5);
                return calls.Count >= 3;
            },
            "two retries",
            TimeSpan.FromMinutes(1));

        Assert.InRange(calls.Last() - calls.First(), options.RetryInterval, TimeSpan.MaxValue);
    }

    [Fact]
    public async Task Waiter_WithoutAPush_AsksAgainAfterThePollInterval()
    {
        var (clock, grain) = (new SimClock(), Substitute.For<ILockGrain>());
        grain.ReturnsForAll(_ => ValueTask.FromResult(new AcquireResult { Outcome = LockOutcome.Queued }));
        var options = new OrleansLockOptions { PollInterval = TimeSpan.FromMilliseconds(300) };
        using var service = new OrleansLockService(Grains(grain), options, clock);
        var waiting = service.AcquireAsync("silent", new() { Id = RequestId.New(), Wait = TimeSpan.FromHours(9) });
        await Poll.UntilAsync(() => clock.ArmedTimers == 1, "the wait", TimeSpan.FromMinutes(1));
        grain.ClearReceivedCalls();

        clock.Advance(options.PollInterval);

        await Poll.UntilAsync(() => grain.ReceivedCalls().Any(), "the poll", TimeSpan.FromMinutes(1));
        Assert.False(waiting.IsCompleted);
    }

    [Fact]
    public async Task Push_WhileAPollIsNotAnswered_IsHeard()
    {
        var (clock, calls, observer) = (new SimClock(), 0, (ILockObserver?)null);
        var grain = Substitute.For<ILockGrain>();
        grain.ReturnsForAll(call =>
        {
            observer = call.Arg<AcquireCall>().Observer ?? observer;
            return Interlocked.Increment(ref calls) <= 2
                ? new ValueTask<AcquireResult>(new AcquireResult { Outcome = LockOutcome.Queued, Position = 1 })
                : new ValueTask<AcquireResult>(new TaskCompletionSource<AcquireResult>().Task);
        });
        using var service = new OrleansLockService(Grains(grain), time: clock);
        var request = new LockRequest
        {
            Id = RequestId.New(),
            Wait = TimeSpan.FromMinutes(5),
            NeedsConfirm = true,
        };
        var waiting = service.AcquireAsync("silent", request).AsTask();
        await Poll.UntilAsync(() => clock.ArmedTimers == 1, "the wait", TimeSpan.FromSeconds(20));
        clock.Advance(1);
        await Poll.UntilAsync(() => Volatile.Read(ref calls) == 3, "the poll", TimeSpan.FromSeconds(20));

        await observer!.OnGrantedAsync(new GrantNotice
        {
            RequestId = request.Id.Value,
            Key = "silent",
            LeaseId = Guid.NewGuid(),
            Token = 7,
            TokenBlock = 1,
            Ttl = TimeSpan.FromSeconds(30),
            ValidFor = TimeSpan.FromSeconds(3),
        });

        Assert.Equal(7, (await waiting.Soon()).Grant!.Token.Value);
    }

    /// <summary>The poll was on its way while the key moved, and came after the lease that was pushed was
    /// released.</summary>
    [Fact]
    public async Task Poll_ThatIsGrantedASecondLeaseAfterThePush_GivesItBack()
    {
        var (clock, calls, observer) = (new SimClock(), 0, (ILockObserver?)null);
        var (late, second) = (new TaskCompletionSource<AcquireResult>(), Guid.NewGuid());
        var grain = Substitute.For<ILockGrain>();
        grain.ReturnsForAll(call =>
        {
            observer = call.Arg<AcquireCall>().Observer ?? observer;
            return Interlocked.Increment(ref calls) <= 2
                ? new ValueTask<AcquireResult>(new AcquireResult { Outcome = LockOutcome.Queued, Position = 1 })
                : new ValueTask<AcquireResult>(late.Task);
        });
        using var service = new OrleansLockService(Grains(grain), time: clock);
        var request = new LockRequest { Id = RequestId.New(), Wait = TimeSpan.FromMinutes(5), NeedsConfirm = true };
        var waiting = service.AcquireAsync("silent", request).AsTask();
        await Poll.UntilAsync(() => clock.ArmedTimers == 1, "the wait", TimeSpan.FromSeconds(20));
        clock.Advance(1);
        await Poll.UntilAsync(() => Volatile.Read(ref calls) == 3, "the poll", TimeSpan.FromSeconds(20));
        await observer!.OnGrantedAsync(NoticeOf(request, Guid.NewGuid(), token: 7));
        Assert.Equal(7, (await waiting.Soon()).Grant!.Token.Value);

        late.SetResult(new() { Outcome = LockOutcome.Granted, Grant = NoticeOf(request, second, token: 8) });

        await Poll.UntilAsync(
            () => grain.ReceivedCalls().Any(call =>
                call.GetMethodInfo().Name == nameof(ILockGrain.ReleaseAsync) && call.GetArguments()[0]!.Equals(second)),
            "the release of the second lease", TimeSpan.FromSeconds(20));
    }

    /// <summary>The grain that pushed it is gone, and the one that answers the polls knows nothing of it.</summary>
    [Fact]
    public async Task Push_ThatIsOlderThanTheLastPoll_IsNotReliedOn()
    {
        var (clock, calls, observer) = (new SimClock(), 0, (ILockObserver?)null);
        var grain = Substitute.For<ILockGrain>();
        grain.ReturnsForAll(call =>
        {
            observer = call.Arg<AcquireCall>().Observer ?? observer;
            Interlocked.Increment(ref calls);
            return new ValueTask<AcquireResult>(new AcquireResult { Outcome = LockOutcome.Queued, Position = 1 });
        });
        grain.ReturnsForAll(_ => new ValueTask<RenewResult>(new RenewResult { Outcome = RenewOutcome.Lost }));
        using var service = new OrleansLockService(Grains(grain), time: clock);
        var request = new LockRequest { Id = RequestId.New(), Wait = TimeSpan.FromMinutes(5), NeedsConfirm = true };
        var waiting = service.AcquireAsync("silent", request).AsTask();
        await PollsAsync(2);
        for (var polls = 3; polls < 6; polls++)
        {
            clock.Advance(1);
            await PollsAsync(polls);
        }

        await observer!.OnGrantedAsync(new GrantNotice
        {
            RequestId = request.Id.Value,
            Key = "silent",
            LeaseId = Guid.NewGuid(),
            Token = 7,
            Ttl = TimeSpan.FromSeconds(30),
            ValidFor = TimeSpan.FromSeconds(2),
            Confirmed = false,
            WaitedFor = TimeSpan.FromSeconds(1),
        });

        Assert.Equal(LockOutcome.Ended, (await waiting.Soon()).Outcome);

        Task PollsAsync(int count) => Poll.UntilAsync(
            () => Volatile.Read(ref calls) == count && clock.ArmedTimers == 1, "a poll", TimeSpan.FromSeconds(20));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public async Task Hold_OfAGrainThatAnswersNoMore_EndsInTime(int holdSeconds)
    {
        var (clock, calls) = (new SimClock(), 0);
        var grain = Substitute.For<ILockGrain>();
        grain.ReturnsForAll(_ => Interlocked.Increment(ref calls) <= 2 && holdSeconds > 0
            ? new ValueTask<AcquireResult>(new AcquireResult { Outcome = LockOutcome.Queued, Position = 1 })
            : ValueTask.FromException<AcquireResult>(new TimeoutException("no answer")));
        using var service = new OrleansLockService(Grains(grain), time: clock);

        var held = service.AcquireAsync("silent", new LockRequest
        {
            Id = RequestId.New(),
            Wait = TimeSpan.FromMinutes(5),
            Hold = TimeSpan.FromSeconds(holdSeconds),
        }).AsTask();
        for (var second = 0; second < holdSeconds; second++)
        {
            await Poll.UntilAsync(
                () => held.IsCompleted || clock.ArmedTimers == 1, "the wait", TimeSpan.FromSeconds(20));
            clock.Advance(1);
        }

        Assert.Equal(LockOutcome.Unavailable, (await held.Soon()).Outcome);
    }

    [Fact]
    public async Task TryAcquire_ThatIsNotAnswered_IsUnavailableAndCancelledAfterTenSeconds()
    {
        var clock = new SimClock();
        var grain = Substitute.For<ILockGrain>();
        grain.ReturnsForAll(_ => new ValueTask<AcquireResult>(new TaskCompletionSource<AcquireResult>().Task));
        using var service = new OrleansLockService(Grains(grain), time: clock);
        var trying = service.AcquireAsync("silent", new() { Id = RequestId.New(), Wait = TimeSpan.Zero }).AsTask();

        clock.Advance(9);
        Assert.Equal((false, 1), (trying.IsCompleted, clock.ArmedTimers));
        clock.Advance(1);

        Assert.Equal(LockOutcome.Unavailable, (await trying.Soon()).Outcome);
        Assert.Contains(
            grain.ReceivedCalls(), static call => call.GetMethodInfo().Name == nameof(ILockGrain.CancelAsync));
    }

    private static GrantNotice NoticeOf(LockRequest request, Guid lease, long token) => new()
    {
        RequestId = request.Id.Value,
        Key = "silent",
        LeaseId = lease,
        Token = token,
        Ttl = TimeSpan.FromSeconds(30),
        ValidFor = TimeSpan.FromSeconds(3),
    };

    private static IGrainFactory Grains(ILockGrain grain)
    {
        var grains = Substitute.For<IGrainFactory>();
        grains.GetGrain<ILockGrain>("silent").Returns(grain);
        grains.CreateObjectReference<ILockObserver>(Arg.Any<IGrainObserver>())
            .Returns(call => (ILockObserver)call.Arg<IGrainObserver>());
        return grains;
    }
}
