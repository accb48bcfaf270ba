using System.Threading.Channels;

namespace LockActors;

/// <summary>The queue of the batched renewals that a <see cref="CallLimit"/> does not admit yet. Without it, a process
/// that falls behind starts more renewals than it can finish before their batches time out. All its work is then
/// wasted, and the retries keep it from catching up.</summary>
/// <remarks>The batches of first attempts take turns, and retries wait in order of their leases' expiry. Retries get
/// most slots, but not all, because those for a hung silo or shard are always the most urgent. The queues hold whole
/// batches, so that a renewal that is turned away costs almost nothing.</remarks>
/// <param name="isBehind">Whether this process is behind with its work. Default: its thread pool has a backlog.</param>
internal sealed class RenewalGate(TimeProvider time, Func<bool>? isBehind = null) : IDisposable
{
    /// <summary>One slot in this many goes to a first attempt, even if retries are waiting.</summary>
    public const int Turns = 8;

    /// <summary>The renewals in flight that are always admitted. They get twice the share of new acquires.</summary>
    public static readonly int Capacity = 2 * AcquireGate.Capacity;

    /// <summary>The reply to a renewal that was not admitted in time.</summary>
    public static readonly RenewReply Overloaded =
        new(RenewOutcome.Unavailable, Cause: ReleasedMessages.RenewalOverload) { IsOverloaded = true };

    private readonly Lock _lock = new();
    private readonly CallLimit _limit = new(time, Capacity, AcquireGate.StoreStallTimeout);
    private readonly OverloadDetector _overload = new(time, isBehind ?? ThreadPoolBacklog.CreateBacklogCheck(time));
    private readonly Queue<Batch> _firstAttempts = new();
    private readonly PriorityQueue<Batch, TimeSpan> _retries = new();
    private GateTicker? _ticker;
    private int _turn;

    /// <summary>Queues the renewals of one batch.</summary>
    /// <param name="validities">For each renewal, the validity that its lease has left if it is a retry.</param>
    public Batch Enter(IReadOnlyList<TimeSpan?> validities)
    {
        var batch = new Batch(validities, time.Monotonic());
        lock (_lock)
        {
            if (batch.FirstAttempts.Count > 0)
            {
                _firstAttempts.Enqueue(batch);
            }

            QueueRetries_NeedsLock(batch);
            Admit_NeedsLock();
        }

        return batch;
    }

    /// <summary>Turns away the renewals of a batch that are still waiting.</summary>
    public void Withdraw(Batch batch)
    {
        lock (_lock)
        {
            if (batch.FirstAttempts.Count + batch.Retries.Count > 0)
            {
                _overload.OnTurnedAway();
            }

            batch.FirstAttempts.Clear();
            batch.Retries.Clear();
            batch.CompleteIfEmpty();
        }
    }

    /// <summary>Frees the slot of a renewal, unless it has none.</summary>
    /// <param name="isAnswered">Whether its result is definite; null if it has no result yet.</param>
    public void Exit(Batch batch, int index, bool? isAnswered)
    {
        lock (_lock)
        {
            if (batch.Starts[index] is not { } start)
            {
                return;
            }

            batch.Starts[index] = null;
            _limit.End(start, isAnswered == true ? LimitedCallOutcome.Answered : LimitedCallOutcome.Unanswered);
            if (isAnswered == true)
            {
                _overload.OnAnswered();
            }
            else if (isAnswered == false)
            {
                _overload.OnFailed();
            }

            Admit_NeedsLock();
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _ticker?.Dispose();
        }
    }

    /// <param name="extra">How many renewals may start beyond the limit.</param>
    private void Admit_NeedsLock(int extra = 0)
    {
        while (DropEmptyBatches_NeedsLock())
        {
            if (!_limit.TryStart(out var start, ignoresLimit: extra-- > 0))
            {
                (_ticker ??= new(time, _lock, OnTick_NeedsLock)).Schedule();
                return;
            }

            _turn = (_turn + 1) % Turns;
            if ((_turn == 0 || _retries.Count == 0) && _firstAttempts.TryDequeue(out var next))
            {
                next.Admit(next.FirstAttempts.Dequeue(), start);
                _firstAttempts.Enqueue(next);
            }
            else
            {
                var mostUrgent = _retries.Dequeue();
                mostUrgent.Admit(mostUrgent.Retries.Dequeue().Index, start);
                QueueRetries_NeedsLock(mostUrgent);
            }
        }
    }

    private void QueueRetries_NeedsLock(Batch batch)
    {
        if (batch.Retries.TryPeek(out var next))
        {
            _retries.Enqueue(batch, next.Expiry);
        }
    }

    /// <returns>Whether any renewal waits.</returns>
    private bool DropEmptyBatches_NeedsLock()
    {
        while (_firstAttempts.TryPeek(out var oldest) && oldest.FirstAttempts.Count == 0)
        {
            _firstAttempts.Dequeue();
        }

        while (_retries.TryPeek(out var mostUrgent, out _) && mostUrgent.Retries.Count == 0)
        {
            _retries.Dequeue();
        }

        return _firstAttempts.Count + _retries.Count > 0;
    }

    /// <summary>Admits more periodically while renewals wait, unless there is an overload.</summary>
    private void OnTick_NeedsLock() => Admit_NeedsLock(extra: _overload.IsOverloaded ? 0 : Capacity);

    /// <summary>The renewals of one batch, by their indexes. Only its gate changes it.</summary>
    public sealed class Batch
    {
        private readonly Channel<int> _admitted = Channel.CreateUnbounded<int>(new() { SingleReader = true });

        public Batch(IReadOnlyList<TimeSpan?> validities, TimeSpan now)
        {
            var retries = new List<(TimeSpan Expiry, int Index)>();
            for (var index = 0; index < validities.Count; index++)
            {
                if (validities[index] is { } left)
                {
                    retries.Add((now + new TimeSpan(Math.Clamp(left.Ticks, 0, TimeSpan.TicksPerDay)), index));
                }
                else
                {
                    FirstAttempts.Enqueue(index);
                }
            }

            retries.Sort();
            Retries = new(retries);
            Starts = new TimeSpan?[validities.Count];
            CompleteIfEmpty();
        }

        /// <summary>The renewals that may start. It completes when no renewal waits any more.</summary>
        public ChannelReader<int> Admitted => _admitted.Reader;

        public Queue<int> FirstAttempts { get; } = new();

        public Queue<(TimeSpan Expiry, int Index)> Retries { get; }

        /// <summary>When each renewal was admitted; null unless it has a slot.</summary>
        public TimeSpan?[] Starts { get; }

        public void Admit(int index, TimeSpan start)
        {
            Starts[index] = start;
            _admitted.Writer.TryWrite(index);
            CompleteIfEmpty();
        }

        public void CompleteIfEmpty()
        {
            if (FirstAttempts.Count + Retries.Count == 0)
            {
                _admitted.Writer.TryComplete();
            }
        }
    }
}
