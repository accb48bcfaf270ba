using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>How long calls wait at a gate, and how long they count against its limit, each over two rounds.</summary>
public sealed class GateDeadlineTests
{
    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);

    private readonly SimClock _clock = new();

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0.2)]
    public async Task Waiter_EachTimeTheCallsAheadHang_IsAdmittedAfterTheStallTimeout(bool isOfStore, double seconds)
    {
        var stallTimeout = isOfStore ? AcquireGate.StoreStallTimeout : AcquireGate.TransportStallTimeout;
        using var gate = new AcquireGate(_clock, stallTimeout, static () => false);
        for (var round = 0; round < 2; round++)
        {
            Fill(gate);
            var waiter = gate.EnterAsync(TimeSpan.FromMinutes(1), default).AsTask();

            await _clock.AssertEndsAfterAsync(seconds, () => waiter.IsCompleted);

            Assert.NotNull(await waiter);
        }
    }

    [Theory]
    [InlineData(-1, true)]
    [InlineData(0, false)]
    public async Task Waiter_AtAFullGate_GetsASlotOnlyWithinItsPatience(int milliseconds, bool isAdmitted)
    {
        var patience = TimeSpan.FromSeconds(7);
        using var gate = new AcquireGate(_clock, AcquireGate.StoreStallTimeout, static () => true);
        for (var round = 0; round < 2; round++)
        {
            var slots = Fill(gate);
            var waiter = gate.EnterAsync(patience, default).AsTask();

            _clock.Advance(patience + TimeSpan.FromMilliseconds(milliseconds));
            slots.ForEach(static slot => slot.End(LimitedCallOutcome.Unanswered));

            Assert.Equal(isAdmitted, await waiter.Soon() is not null);
        }
    }

    /// <summary>Both rounds end before the gate's first tick, which would admit more.</summary>
    [Theory]
    [InlineData(-1, "renewed")]
    [InlineData(0, "overloaded")]
    public async Task Renewal_AtAFullGate_StartsOnlyWithinTheAdmissionTime(int milliseconds, string result)
    {
        var admission = TimeSpan.FromMilliseconds(7);
        using var gate = new RenewalGate(_clock, static () => false);
        var runner = new RenewalBatchRunner<string>(gate, "overloaded", "unanswered", static _ => true, _clock);
        for (var round = 0; round < 2; round++)
        {
            var answer = new TaskCompletionSource<string>();
            Task<string[]> batch = null!;
            Inline.Run(() => batch = runner.RunAsync(
                new TimeSpan?[2 * RenewalGate.Capacity], _ => answer.Task, admission, TimeSpan.FromMinutes(1)));

            _clock.Advance(admission + TimeSpan.FromMilliseconds(milliseconds));
            answer.SetResult("renewed");

            Assert.Equal(result, (await batch.Soon())[^1]);
        }
    }

    [Fact]
    public async Task Polls_AfterEachBatch_PauseForTwoMilliseconds()
    {
        var throttle = new PollThrottle(_clock);
        var batches = Enumerable.Range(0, 3 * PollThrottle.BatchSize).Select(static _ => new PollThrottle.Ticket())
            .Select(ticket => (Ticket: ticket, Start: throttle.EnterAsync(ticket).AsTask()))
            .Chunk(PollThrottle.BatchSize).ToArray();
        foreach (var (batch, next) in batches.Zip(batches.Skip(1)))
        {
            Array.ForEach(batch, poll => throttle.Exit(poll.Ticket, failure: null));

            await _clock.AssertEndsAfterAsync(0.002, () => next[0].Start.IsCompleted);
        }
    }

    [Fact]
    public void ShortestLatency_OfEachPeriod_CountsUntilTheNextPeriodOfFiveSecondsHasEnded()
    {
        var latency = new MinimumLatency();
        latency.Add(TimeSpan.FromMilliseconds(1));
        latency.OnQuiet(TimeSpan.FromSeconds(5));
        for (var period = 2; period <= 3; period++)
        {
            latency.Add(TimeSpan.FromMilliseconds(period));

            latency.OnQuiet(TimeSpan.FromSeconds(5 * period) - Tick);
            Assert.Equal(TimeSpan.FromMilliseconds(period - 1), latency.Value);
            latency.OnQuiet(TimeSpan.FromSeconds(5 * period));
            Assert.Equal(TimeSpan.FromMilliseconds(period), latency.Value);
        }
    }

    private static List<AcquireGate.Slot> Fill(AcquireGate gate)
    {
        List<AcquireGate.Slot> slots = [];
        while (gate.TryEnter() is { } slot)
        {
            slots.Add(slot);
        }

        return slots;
    }
}
