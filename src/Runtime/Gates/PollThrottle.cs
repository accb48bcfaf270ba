namespace LockActors;

/// <summary>Limits the polls that a lease store has in flight. A process polls the store for every key that it waits
/// for; unthrottled, thousands of polls would queue ahead of every other call.</summary>
/// <remarks>Up to <see cref="BatchSize"/> polls start at once. Further ones start in order, one batch at a time, and a
/// pause between the batches leaves the store and the processor to other callers.</remarks>
/// <param name="time">The clock of the pause.</param>
internal sealed class PollThrottle(TimeProvider time)
{
    public const int BatchSize = 128;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);

    private readonly Lock _lock = new();
    private readonly Queue<Ticket> _queue = new();

    /// <summary>The number of polls in flight. Expedited polls do not count, or a few busy locks could delay the next
    /// batch for ever.</summary>
    private int _inFlight;
    private bool _isBatchAnswered;

    /// <summary>Waits until the key's next poll may start. <see cref="Exit"/> must follow that poll.</summary>
    /// <returns>Null if the poll may start; otherwise the reason why the store is unavailable.</returns>
    public ValueTask<string?> EnterAsync(Ticket ticket)
    {
        lock (_lock)
        {
            if (ticket.IsUrgent)
            {
                ticket.IsUrgent = false;
            }
            else if (_queue.Count == 0 && _inFlight < BatchSize)
            {
                AddToBatch(ticket);
            }
            else
            {
                ticket.Queued = new(TaskCreationOptions.RunContinuationsAsynchronously);
                _queue.Enqueue(ticket);
                return new(ticket.Queued.Task);
            }

            return new((string?)null);
        }
    }

    /// <summary>Ends a poll. If a whole batch fails, the queued polls fail too: one timeout after the other would keep
    /// the last of them from learning that the store is down.</summary>
    /// <param name="failure">Why the store did not answer; null if it did.</param>
    public void Exit(Ticket ticket, string? failure)
    {
        lock (_lock)
        {
            if (!ticket.IsInBatch)
            {
                return;
            }

            ticket.IsInBatch = false;
            _isBatchAnswered |= failure is null;
            if (--_inFlight > 0)
            {
                return;
            }

            while (!_isBatchAnswered && _queue.TryDequeue(out var queued))
            {
                queued.TryComplete(failure);
            }

            _isBatchAnswered = false;
            if (_queue.Count == 0)
            {
                return;
            }
        }

        _ = StartNextBatchAsync();
    }

    /// <summary>Call when the key may be free: starts its queued poll now, or lets its next poll skip the
    /// queue.</summary>
    public void Expedite(Ticket ticket)
    {
        lock (_lock)
        {
            ticket.IsUrgent = !ticket.TryComplete(failure: null);
        }
    }

    private async Task StartNextBatchAsync()
    {
        await Task.Delay(Pause, time).ConfigureAwait(false);
        lock (_lock)
        {
            while (_inFlight < BatchSize && _queue.TryDequeue(out var ticket))
            {
                if (ticket.TryComplete(failure: null))
                {
                    AddToBatch(ticket);
                }
            }
        }
    }

    private void AddToBatch(Ticket ticket)
    {
        ticket.IsInBatch = true;
        _inFlight++;
    }

    /// <summary>The state of one key, which has one poll at a time. Guarded by the throttle's lock.</summary>
    internal sealed class Ticket
    {
        public bool IsUrgent { get; set; }

        public bool IsInBatch { get; set; }

        public TaskCompletionSource<string?>? Queued { get; set; }

        /// <summary>False if no poll is queued, for example because it was expedited.</summary>
        public bool TryComplete(string? failure)
        {
            var queued = Queued;
            Queued = null;
            return queued?.TrySetResult(failure) == true;
        }
    }
}
