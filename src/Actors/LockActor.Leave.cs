using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>Its process is about to end, or its key goes to another one.</summary>
public sealed partial class LockActor
{
    /// <summary>How long the lease store has to remove released leases before their actor leaves: 2 s.</summary>
    private static readonly TimeSpan LongestDrain = TimeSpan.FromSeconds(2);

    private TaskCompletionSource? _drained;
    private bool _leaves;

    /// <summary>Takes the place of an actor that left. Before any other call.</summary>
    /// <param name="left">What that actor told.</param>
    internal void TakeOver(LeftKey left)
    {
        lock (_turn)
        {
            _hasServed = true;
            Run_NeedsTurn(static (machine, left, now) => machine.TakeOver(left, now), left);
            foreach (var request in left.Waiting)
            {
                Run_NeedsTurn(
                    static (machine, request, now) => machine.Acquire(default, request, LeaseId.New(), now), request);
            }
        }
    }

    /// <summary>Leaves the key and its waiters to an actor elsewhere. Like <see cref="DrainAsync"/>; then
    /// every call is answered Unavailable.</summary>
    /// <param name="cancellationToken">Ends waiting for the lease store.</param>
    /// <returns>What the next actor must know; null when it finds out all by itself.</returns>
    internal async Task<LeftKey?> LeaveAsync(CancellationToken cancellationToken)
    {
        await DrainAsync(movesOn: true, cancellationToken).ConfigureAwait(false);
        lock (_turn)
        {
            var now = Now();
            var left = _isOver || _machine.IsIdle(now, _table.Limits.LivenessWindow)
                ? null
                : _machine.Leave(now.Monotonic);
            Volatile.Write(ref _isOver, true);
            _open.Answer(new Answer { Kind = AnswerKind.Unavailable });
            return left;
        }
    }

    /// <summary>Grants nothing any more, and has the lease store remove at once what is left of leases that are over:
    /// what stayed would block the key until its time to live ends. Leases that are held stay. Takes 2 s at most; what
    /// the store has not removed by then is logged.</summary>
    /// <param name="movesOn">Whether another actor serves the waiters.</param>
    /// <param name="cancellationToken">Ends waiting for the lease store.</param>
    internal async Task DrainAsync(bool movesOn = false, CancellationToken cancellationToken = default)
    {
        // It does not fail, so all that can be caught here is the end of the wait.
        var drained = BeginDrain(movesOn);
        await drained.WaitAsync(LongestDrain, _table.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!drained.IsCompleted)
        {
            _table.Monitor.RecordUndrained(Key);
        }
    }

    /// <summary>Asks the store for all that is due to it, and does not wait.</summary>
    /// <returns>Completes when the store has made the changes, however long that takes.</returns>
    internal Task BeginDrain(bool movesOn = false)
    {
        (object? Keeper, LeaseId Lease) kept;
        lock (_turn)
        {
            kept = _machine.Kept;
        }

        // A client of this process gives an idle lease back within the call, so that it is removed with the rest.
        (kept.Keeper as ILeaseCache)?.Recall(kept.Lease);
        lock (_turn)
        {
            if (_retired)
            {
                return Task.CompletedTask;
            }

            _leaves = true;
            EndOutsideWatch_NeedsTurn();
            Run_NeedsTurn(static (machine, movesOn, now) => machine.Drain(now, movesOn), movesOn);
            if (_isOver || !_machine.OwesStore)
            {
                return Task.CompletedTask;
            }

            _drained ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _drained.Task;
        }
    }
}
