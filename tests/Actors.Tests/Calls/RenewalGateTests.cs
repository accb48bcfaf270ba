using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>The gate that batched renewals pass in a silo or a server.</summary>
public sealed class RenewalGateTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(0.5);

    private readonly SimClock _clock = new();
    private readonly RenewalGate _gate;
    private bool _isBehind = true;

    public RenewalGateTests() => _gate = new(_clock, () => _isBehind);

    public void Dispose() => _gate.Dispose();

    [Fact]
    public void Batch_AboveTheCapacity_IsAdmittedAsCallsEnd()
    {
        var batch = _gate.Enter(new TimeSpan?[RenewalGate.Capacity + 10]);
        Assert.Equal(RenewalGate.Capacity, Admitted(batch).Count);

        _gate.Exit(batch, 0, isAnswered: null);
        _gate.Exit(batch, 0, isAnswered: null);

        Assert.Equal([RenewalGate.Capacity], Admitted(batch));
    }

    /// <summary>Release 0.7 kept 4,000 locks with a TTL of 8 s on a Redis that was 600 ms away.</summary>
    [Theory]
    [InlineData(0, true)]
    [InlineData(OverloadDetector.FailureRun - 1, true)]
    [InlineData(OverloadDetector.FailureRun, false)]
    public void Renewals_OnASlowStoreInAProcessThatKeepsUp_AreNotLimitedUnlessCallsFail(int failures, bool admitsAll)
    {
        _isBehind = false;
        Fail(failures);
        var batch = _gate.Enter(new TimeSpan?[4000]);

        _clock.Advance(0.32);

        Assert.Equal(admitsAll ? 4000 : RenewalGate.Capacity, Admitted(batch).Count);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 1)]
    public void Overload_AfterFailures_LastsWhileRenewalsAreTurnedAway(bool turnsAway, int bases)
    {
        _isBehind = false;
        Fail(OverloadDetector.FailureRun);
        _clock.Advance(OverloadDetector.Memory * 0.7);
        _gate.Withdraw(_gate.Enter(new TimeSpan?[RenewalGate.Capacity + (turnsAway ? 1 : 0)]));
        _clock.Advance(OverloadDetector.Memory * 0.7);
        var batch = _gate.Enter(new TimeSpan?[2 * RenewalGate.Capacity]);

        _clock.Advance(CallLimit.Slice);

        Assert.Equal(bases * RenewalGate.Capacity, Admitted(batch).Count);
    }

    [Fact]
    public void SmallBatch_BehindALargeOneThatHangs_GetsTheNextSlots()
    {
        var hung = _gate.Enter(new TimeSpan?[10 * RenewalGate.Capacity]);
        var healthy = _gate.Enter(new TimeSpan?[10]);

        _clock.Advance(AcquireGate.StoreStallTimeout);

        Assert.Equal(10, Admitted(healthy).Count);
        Assert.False(hung.Admitted.Completion.IsCompleted);
    }

    [Fact]
    public void Retries_OfSeveralBatches_AreAdmittedByExpiry()
    {
        var blocking = _gate.Enter(new TimeSpan?[RenewalGate.Capacity]);
        var early = _gate.Enter([TimeSpan.FromSeconds(9), TimeSpan.FromSeconds(3)]);
        var late = _gate.Enter([TimeSpan.FromSeconds(5)]);
        List<string> order = [];

        for (var index = 0; index < 3; index++)
        {
            _gate.Exit(blocking, index, isAnswered: null);
            order.AddRange(Admitted(early).Select(static each => $"early {each}"));
            order.AddRange(Admitted(late).Select(static each => $"late {each}"));
        }

        Assert.Equal(["early 1", "late 0", "early 0"], order);
    }

    /// <summary>The leases of a hung silo are retried, and are more urgent than all others.</summary>
    [Fact]
    public void FirstAttempts_BesideThousandsOfRetriesThatHang_AreServedWithinTheirPatience()
    {
        _gate.Enter([.. Enumerable.Repeat<TimeSpan?>(TimeSpan.FromSeconds(5), 10_000)]);
        var healthy = _gate.Enter(new TimeSpan?[1000]);
        var served = 0;

        for (var step = 0; step < 1250; step++)
        {
            var admitted = Admitted(healthy);
            _clock.Advance(0.002);
            admitted.ForEach(index => _gate.Exit(healthy, index, isAnswered: true));
            served += admitted.Count;
        }

        Assert.Equal(1000, served);
    }

    [Fact]
    public async Task Batch_ThatIsNotAdmittedInTime_IsTurnedAwayWithoutBeingStarted()
    {
        _gate.Enter(new TimeSpan?[RenewalGate.Capacity]);
        var results = RunAsync(2, static _ => throw new InvalidOperationException("started"));

        _clock.Advance(Patience);

        Assert.Equal(["overloaded", "overloaded"], await results.Soon());
    }

    [Fact]
    public async Task Renewal_ThatIsAdmittedLate_GetsItsWholeTime()
    {
        var blocking = _gate.Enter(new TimeSpan?[RenewalGate.Capacity]);
        var (started, answer) = (new TaskCompletionSource(), new TaskCompletionSource<string>());
        var results = RunAsync(1, _ =>
        {
            started.SetResult();
            return answer.Task;
        });
        _clock.Advance(Patience * 0.9);
        _gate.Exit(blocking, 0, isAnswered: true);
        await started.Task.Soon();

        _clock.Advance(Patience * 0.9);
        answer.SetResult("renewed");

        Assert.Equal(["renewed"], await results.Soon());
    }

    [Fact]
    public async Task Renewals_ThatHang_FreeTheirSlotsWithTheirBatch()
    {
        var results = RunAsync(RenewalGate.Capacity, static _ => new TaskCompletionSource<string>().Task);

        _clock.Advance(Patience);

        Assert.Equal(["unanswered"], (await results.Soon()).Distinct());
        Assert.Single(Admitted(_gate.Enter([null])));
    }

    private void Fail(int renewals)
    {
        var batch = _gate.Enter(new TimeSpan?[renewals]);
        Admitted(batch).ForEach(index => _gate.Exit(batch, index, isAnswered: false));
    }

    private static List<int> Admitted(RenewalGate.Batch batch)
    {
        List<int> admitted = [];
        while (batch.Admitted.TryRead(out var index))
        {
            admitted.Add(index);
        }

        return admitted;
    }

    private Task<string[]> RunAsync(int count, Func<int, Task<string>> renew) =>
        new RenewalBatchRunner<string>(_gate, "overloaded", "unanswered", static _ => true, _clock)
            .RunAsync(new TimeSpan?[count], renew, Patience, Patience);
}
