using LockActors.Actors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>The timers of the work that serves many actors at once, each over two rounds.</summary>
public sealed class BackgroundDeadlineTests
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);

    private readonly SimClock _clock = new();

    /// <summary>The actor has its own clock, so that only the restorer's timer runs.</summary>
    [Theory]
    [InlineData(59_999, false)]
    [InlineData(60_000, true)]
    public async Task Restore_ThatIsNeverAnswered_ExtendsTheGracePeriodFromHalfASecondToAMinute(
        int milliseconds, bool hasGivenUp)
    {
        var time = new SimClock();
        var store = new GatedLeaseStore(time) { IsDurable = true };
        using var table = new ActorTable(LockLimits.Default, store, LockActor.Memory, time, new ProcessMonitor(time));
        Assert.True((await table.Get(Some.Key).AcquireAsync(Some.LockRequest(1)).Soon()).IsGranted);
        store.IsGated = true;
        var grace = new CountedExtensions();
        var restorer = new LeaseRestorer(table.Index, table.FormerOwners, grace, _clock);

        for (var round = 0; round < 2; round++)
        {
            var start = _clock.Now;
            restorer.Start();
            await UntilAtRestAsync();

            Assert.Equal((0, false), await StateAtAsync(start, 490));
            Assert.Equal((1, false), await StateAtAsync(start, 500));
            Assert.Equal((hasGivenUp ? 0 : 1, hasGivenUp), await StateAtAsync(start, milliseconds));
            Assert.Equal((0, true), await StateAtAsync(start, milliseconds + 500));
        }

        async Task<(int Extensions, bool HasFinished)> StateAtAsync(TimeSpan start, int elapsed)
        {
            _clock.Pause(start + TimeSpan.FromMilliseconds(elapsed) - _clock.Now);
            _clock.FireDue();
            await UntilAtRestAsync();
            return (grace.Count, restorer.HasFinished);
        }

        Task UntilAtRestAsync() => Poll.UntilAsync(
            () => _clock.ArmedTimers == 1 || (restorer.HasFinished && grace.Count == 0),
            "the next poll or the end",
            TimeSpan.FromMinutes(1));
    }

    [Fact]
    public void Eviction_AfterEachFullBatch_PausesForFiftyMilliseconds()
    {
        var evicted = 0;
        using var evictor = new IdleActorEvictor(_clock, (_, _) => evicted++);
        for (var actor = 0; actor < 1_500; actor++)
        {
            evictor.Add(null!, _clock.Now + TimeSpan.FromSeconds(3));
        }

        foreach (var (batches, pause) in new[] { 3_000, 50, 50 }.Index())
        {
            _clock.Advance(TimeSpan.FromMilliseconds(pause) - Moment);
            Assert.Equal(500 * batches, evicted);
            _clock.Advance(Moment);
            Assert.Equal(500 * (batches + 1), evicted);
        }
    }

    [Theory]
    [InlineData(-1, "renewed")]
    [InlineData(0, "unanswered")]
    public async Task Renewal_OfEachBatch_CountsOnlyIfItIsAnsweredWithinThePatience(int milliseconds, string result)
    {
        var patience = TimeSpan.FromSeconds(3);
        using var gate = new RenewalGate(_clock, static () => false);
        var runner = new RenewalBatchRunner<string>(gate, "overloaded", "unanswered", static _ => true, _clock);
        for (var round = 0; round < 2; round++)
        {
            var answer = new TaskCompletionSource<string>();
            Task<string[]> batch = null!;
            Inline.Run(() => batch = runner.RunAsync([null], _ => answer.Task, TimeSpan.FromSeconds(1), patience));

            _clock.Advance(patience + TimeSpan.FromMilliseconds(milliseconds));
            Inline.Run(() => answer.SetResult("renewed"));

            Assert.Equal([result], await batch.Soon());
        }
    }

    private sealed class CountedExtensions : IHasGracePeriod, IDisposable
    {
        private int _count;

        public int Count => Volatile.Read(ref _count);

        public IDisposable ExtendGracePeriod()
        {
            Interlocked.Increment(ref _count);
            return this;
        }

        public void Dispose() => Interlocked.Decrement(ref _count);
    }
}
