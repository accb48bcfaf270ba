using System.Collections.Concurrent;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using NSubstitute;
using NSubstitute.Extensions;

namespace LockActors.Grains.Tests;

/// <summary>When an acquire or a renewal over Orleans gives up a call, and when it makes the next one.</summary>
public sealed class OrleansCallDeadlineTests : IDisposable
{
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(60);

    private readonly SimClock _clock = new();
    private readonly ILockGrain _grain = Substitute.For<ILockGrain>();
    private readonly IGrainFactory _grains = Substitute.For<IGrainFactory>();
    private readonly FilteringRenewalGrain _batches = new();
    private readonly ConcurrentQueue<(TimeSpan At, AcquireCall Call)> _calls = new();
    private readonly OrleansLockService _service;

    public OrleansCallDeadlineTests()
    {
        _grains.ReturnsForAll(_grain);
        _grains.ReturnsForAll<ILockRenewalGrain>(_batches);
        _grains.ReturnsForAll(Substitute.For<ILockObserver>());
        var options = new OrleansLockOptions
        {
            PollInterval = TimeSpan.FromSeconds(7),
            RetryInterval = TimeSpan.FromMilliseconds(700),
        };
        _service = new(_grains, options, _clock);
    }

    public void Dispose() => _service.Dispose();

    [Theory]
    [InlineData(0, 9_999, true)]
    [InlineData(0, 10_000, false)]
    [InlineData(60, 4_999, true)]
    [InlineData(60, 5_000, false)]
    public void Answer_ThatIsLate_CountsWithinTenSecondsForATryAndFiveForAWait(int wait, int milliseconds, bool counts)
    {
        var answer = new TaskCompletionSource<AcquireResult>();
        AnswerWith(() => answer.Task);
        var acquire = AcquireAsync(Some.LockRequest(1, wait));

        _clock.Advance(TimeSpan.FromMilliseconds(milliseconds));
        Inline.Run(() => answer.SetResult(new() { Outcome = LockOutcome.Busy }));

        Assert.Equal(counts, acquire is { IsCompletedSuccessfully: true, Result.Outcome: LockOutcome.Busy });
    }

    [Fact]
    public void Call_EachTimeItHangs_IsRepeatedAfterFiveSecondsAndAPause()
    {
        AnswerWith(static () => new TaskCompletionSource<AcquireResult>().Task);
        using var service = new OrleansLockService(
            _grains, new() { RetryInterval = TimeSpan.FromMilliseconds(10) }, _clock);
        _ = service.AcquireAsync(Some.Key, Some.LockRequest(1, wait: 60)).AsTask().Observed();

        _clock.Advance(16);

        var withoutTimeouts = _calls.Select(static (it, at) => it.At - TimeSpan.FromSeconds(5 * at));
        DeadlineAssert.BacksOff([.. withoutTimeouts], 10, 20, 40);
    }

    [Fact]
    public void Call_EachTimeItFails_IsRepeatedAfterADoublingRetryIntervalOfAtMostTwoSeconds()
    {
        AnswerWith(static () => Task.FromException<AcquireResult>(new TimeoutException()));
        _ = AcquireAsync(Some.LockRequest(1, wait: 60)).Observed();

        _clock.Advance(10);

        DeadlineAssert.BacksOff([.. _calls.Select(static it => it.At)], 700, 1_400, 2_000, 2_000, 2_000);
    }

    [Fact]
    public async Task Waiter_AfterEachPoll_PollsAfterThePollIntervalUntilItsLongPollEnds()
    {
        AnswerWith(static () => Task.FromResult(new AcquireResult { Outcome = LockOutcome.Queued }));
        var acquire = AcquireAsync(Some.LockRequest(1, wait: 60, hold: 17));

        // The second call registers the observer at once.
        await _clock.AssertEndsAfterAsync(7, () => _calls.Count > 2);
        await _clock.AssertEndsAfterAsync(7, () => _calls.Count > 3);
        await _clock.AssertEndsAfterAsync(3, () => acquire.IsCompleted);

        Assert.Equal((LockOutcome.Queued, 4), ((await acquire).Outcome, _calls.Count));
    }

    [Fact]
    public async Task Upgrade_AfterEachOffer_TakesItWithALongPollOfOneSecond()
    {
        var request = Some.LockRequest(1, wait: 60) with { Mode = LockMode.Upgradeable, Raises = Some.Lease(1) };
        var offer = new GrantNotice
        {
            Key = Some.Key.Value,
            RequestId = request.Id.Value,
            LeaseId = Some.Lease(1).ToBits(),
            Token = 1,
            Ttl = Ttl,
            ValidFor = Ttl,
        };
        AnswerWith(() => Task.FromResult(
            new AcquireResult { Outcome = LockOutcome.Granted, Grant = offer with { Confirmed = _calls.Count > 2 } }));

        Assert.True((await AcquireAsync(request).Soon()).IsGranted);

        Assert.Equal([0, 1, 1], _calls.Select(static it => it.Call.Hold.TotalSeconds));
    }

    [Theory]
    [InlineData(59_749, false)]
    [InlineData(59_750, true)]
    public async Task Failure_OfACallerThatPolls_IsCountedOnlyInTheLastQuarterSecond(int waitedMs, bool isCounted)
    {
        AnswerWith(static () => Task.FromException<AcquireResult>(new TimeoutException()));
        using var transport = new OrleansTransport(_grains, new(), _clock);
        var request = Some.LockRequest(1, wait: 60, hold: 0) with
        {
            OutlivesCall = true,
            WaitedFor = TimeSpan.FromMilliseconds(waitedMs),
        };

        var reply = await new OrleansAcquire(_service, transport, Some.Key, request, _clock).RunAsync(default).Soon();

        Assert.Equal((LockOutcome.Unavailable, isCounted), (reply.Outcome, !transport.Failures.TryAdd(request.Id)));
    }

    [Fact]
    public async Task Lease_EachTimeAFilterRejectsItInABatch_IsRenewedAloneForAMinute()
    {
        _grain.ReturnsForAll(static _ => ValueTask.FromResult(new RenewResult { Outcome = RenewOutcome.Renewed }));
        var renewal = new LeaseRenewal(FilteringRenewalGrain.Rejected, Some.Lease(1), Ttl)
        {
            Context = OrleansCallerContext.Capture(),
        };

        for (var batches = 1; batches <= 3; batches++)
        {
            Assert.Equal(batches, await CountBatchesAfterRenewalAsync());
            _clock.Advance(TimeSpan.FromMinutes(1) - TimeSpan.FromTicks(1));
            Assert.Equal(batches, await CountBatchesAfterRenewalAsync());
            _clock.Advance(TimeSpan.FromTicks(1));
        }

        async Task<int> CountBatchesAfterRenewalAsync()
        {
            Assert.Equal(RenewOutcome.Renewed, Assert.Single(await _service.RenewManyAsync([renewal]).Soon()).Outcome);
            return _batches.Count;
        }
    }

    [Theory]
    [InlineData(36, 60)]
    [InlineData(60, 36)]
    public async Task Batch_EachTimeASingleRenewalHangs_WaitsATwelfthOfItsShortestTtl(int answeredTtl, int hangingTtl)
    {
        _grain.ReturnsForAll(static _ => new ValueTask<RenewResult>(new TaskCompletionSource<RenewResult>().Task));
        LeaseRenewal[] renewals =
        [
            new(Some.Key, Some.Lease(1), TimeSpan.FromSeconds(answeredTtl)),
            new(FilteringRenewalGrain.Rejected, Some.Lease(2), TimeSpan.FromSeconds(hangingTtl)),
        ];

        for (var round = 0; round < 2; round++)
        {
            var batch = _service.RenewManyAsync(renewals).AsTask();

            await _clock.AssertEndsAfterAsync(3, () => batch.IsCompleted);

            Assert.Equal([RenewOutcome.Renewed, RenewOutcome.Unavailable], (await batch).Select(it => it.Outcome));
        }
    }

    [Theory]
    [InlineData(19_999, 19_999)]
    [InlineData(20_001, 20_000)]
    public void LongPoll_AtAGrain_LastsAtMostTwentySeconds(int askedMs, int milliseconds)
    {
        var call = new AcquireCall { RequestId = Guid.NewGuid(), Hold = TimeSpan.FromMilliseconds(askedMs) };

        Assert.True(GrainMessageMapper.TryRead(call, out var request, out _));

        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), request.Hold);
    }

    private Task<AcquireReply> AcquireAsync(LockRequest request) => _service.AcquireAsync(Some.Key, request).AsTask();

    private void AnswerWith(Func<Task<AcquireResult>> answer) => _grain.ReturnsForAll(call =>
    {
        _calls.Enqueue((_clock.Now, call.Arg<AcquireCall>()));
        return new ValueTask<AcquireResult>(answer());
    });

    /// <summary>Renews every lease except that of one key, which a call filter rejects.</summary>
    private sealed class FilteringRenewalGrain : ILockRenewalGrain
    {
        public const string Rejected = "rejected";

        public int Count { get; private set; }

        public ValueTask<RenewResult[]> RenewManyAsync(RenewCall[] calls)
        {
            Count++;
            return new(Array.ConvertAll(calls, static call => call.Key == Rejected
                ? new RenewResult { Outcome = RenewOutcome.Unavailable, WasFiltered = true }
                : new RenewResult { Outcome = RenewOutcome.Renewed }));
        }
    }
}
