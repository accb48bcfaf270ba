using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>The gate that batched renewals pass in a silo or a server.</summary>
public sealed class RenewalGateTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(0.5);

    private readonly SimClock _clock = new();
    private readonly RenewalGate _gate;

    public RenewalGateTests() => _gate = new(_clock);

    public void Dispose() => _gate.Dispose();

    [Fact]
    public void Batch_AboveTheCapacity_IsAdmittedAsCallsEnd()
    {
        var batch = _gate.Enter(new TimeSpan?[RenewalGate.Capacity + 10]);
        Assert.Equal(RenewalGate.Capacity, Admitted(batch).Count);

        _gate.Exit(batch, 0, CallEnding.Unanswered);
        _gate.Exit(batch, 0, CallEnding.Unanswered);

        Assert.Equal([RenewalGate.Capacity], Admitted(batch));
    }

    /// <summary>Release 0.7 kept 4,000 locks with a TTL of 8 s on a Redis that was 600 ms away.</summary>
    [Fact]
    public void Limit_OnAStoreThatIsMerelySlow_GrowsWithEachRoundTrip() =>
        Assert.InRange(BasesInFlightAfter(4, static _ => 0.6), 8, 32);

    [Fact]
    public void Limit_OnAStoreThatQueues_StaysNearTheBase() =>
        Assert.InRange(BasesInFlightAfter(20, static bases => 0.25 * bases), 1, 3);

    [Fact]
    public void Limit_AfterARoundOfFailures_DoesNotGrowForAWhile()
    {
        var failing = _gate.Enter(new TimeSpan?[RenewalGate.Capacity]);
        Admitted(failing).ForEach(index => _gate.Exit(failing, index, CallEnding.Unanswered));

        Assert.InRange(BasesInFlightAfter(4, static _ => 0.6), 1, 3);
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
            _gate.Exit(blocking, index, CallEnding.Unanswered);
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
            admitted.ForEach(index => _gate.Exit(healthy, index, CallEnding.Answered));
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
        _gate.Exit(blocking, 0, CallEnding.Answered);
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

    /// <param name="secondsFor">The latency of a round, for its size as a multiple of the base.</param>
    private double BasesInFlightAfter(int rounds, Func<double, double> secondsFor)
    {
        var batch = _gate.Enter(new TimeSpan?[200 * RenewalGate.Capacity]);
        for (var round = 0; round < rounds; round++)
        {
            var started = Admitted(batch);
            _clock.Advance(secondsFor((double)started.Count / RenewalGate.Capacity));
            started.ForEach(index => _gate.Exit(batch, index, CallEnding.Answered));
        }

        return (double)Admitted(batch).Count / RenewalGate.Capacity;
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
        new GatedRenewals<string>(_gate, "overloaded", "unanswered", static _ => true, _clock)
            .RunAsync(new TimeSpan?[count], renew, Patience, Patience);
}
