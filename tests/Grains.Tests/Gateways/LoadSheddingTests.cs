using System.Collections.Concurrent;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using NSubstitute;
using NSubstitute.Extensions;

namespace LockActors.Grains.Tests;

/// <summary>A gateway rejects every call at once. Orleans goes on sending it the calls of the same grains.</summary>
public sealed class LoadSheddingTests : IDisposable
{
    private readonly SimClock _clock = new();
    private readonly ILockGrain _grain = Substitute.For<ILockGrain>();
    private readonly IGrainFactory _grains = Substitute.For<IGrainFactory>();
    private readonly ConcurrentQueue<TimeSpan> _shed = new();
    private readonly OrleansLockService _service;

    public LoadSheddingTests()
    {
        _grains.GetGrain<ILockGrain>("k").Returns(_grain);
        _grain.ReturnsForAll(_ => Shed<AcquireResult>());
        _grain.ReturnsForAll(_ => Shed<RenewResult>());
        _service = new OrleansLockService(_grains, time: _clock);
    }

    public void Dispose() => _service.Dispose();

    [Fact]
    public void Waiters_WhoseOnlyGatewayShedsLoad_CallLessOftenThanTheyPoll()
    {
        for (var waiter = 0; waiter < 100; waiter++)
        {
            _ = AcquireAsync(TimeSpan.FromHours(1));
        }

        _clock.Advance(5);
        _shed.Clear();
        _clock.Advance(10);

        Assert.InRange(_shed.Count / 10, 50, 90);
        Assert.InRange(_shed.CountBy(static at => at).Max(static together => together.Value), 1, 20);
    }

    [Fact]
    public async Task Waiter_ThatHasBackedOff_TriesOnceMoreJustBeforeItsWaitEnds()
    {
        var acquire = AcquireAsync(TimeSpan.FromSeconds(10));

        _clock.Advance(10);

        Assert.Equal(LockOutcome.Unavailable, (await acquire.Soon()).Outcome);
        Assert.InRange((_clock.Now - _shed.Last()).TotalSeconds, 0, 0.31);
    }

    [Fact]
    public async Task Renewals_WhenOneOfThreeGatewaysShedsLoad_MoveToTheOtherTwo()
    {
        var (busy, healthy) = (Substitute.For<ILockRenewalGrain>(), Substitute.For<ILockRenewalGrain>());
        busy.ReturnsForAll(_ => Shed<RenewResult[]>());
        healthy.ReturnsForAll(_ => new ValueTask<RenewResult[]>([new() { Outcome = RenewOutcome.Renewed }]));
        _grains.GetGrain<ILockRenewalGrain>(Arg.Any<long>())
            .Returns(call => call.Arg<long>() % 3 == 1 ? busy : healthy);
        var (lease, failures) = (LeaseId.New(), 0);

        for (var renewal = 0; renewal < 100; renewal++)
        {
            var reply = await _service.RenewAsync("k", lease, TimeSpan.FromSeconds(30));
            failures += reply.Outcome == RenewOutcome.Renewed ? 0 : 1;
        }

        // The lock grain, and each of the five renewal grains behind that gateway, is tried at most once.
        Assert.InRange(failures, 1, 6);
        Assert.Equal(failures, _shed.Count);
    }

    private Task<AcquireReply> AcquireAsync(TimeSpan wait) =>
        _service.AcquireAsync("k", new() { Id = RequestId.New(), Wait = wait }).AsTask();

    private ValueTask<T> Shed<T>()
    {
        _shed.Enqueue(_clock.Now);
        return ValueTask.FromException<T>(new GatewayTooBusyException());
    }
}
