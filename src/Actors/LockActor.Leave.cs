using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>Graceful shutdown, and migration of the key to another process.</summary>
public sealed partial class LockActor
{
    /// <summary>How long a stopping actor waits for the lease store to remove released leases.</summary>
    private static readonly TimeSpan LongestDrain = TimeSpan.FromSeconds(2);

    private TaskCompletionSource? _drained;
    private bool _leaves;

    /// <summary>Restores the migration state of the key's previous actor. It must precede every other call.</summary>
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

    /// <summary>Drains the actor and exports its state for an actor in another process. Afterwards every call is
    /// answered with <c>Unavailable</c>.</summary>
    /// <param name="cancellationToken">Cancels the wait for the lease store.</param>
    /// <returns>The migration state, or null if the lease store has all that the next actor needs.</returns>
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

    /// <summary>Stops granting, and removes released leases from the store at once, because they would block the key
    /// until they expire. Held leases stay. After 2 s it gives up and logs a warning.</summary>
    /// <param name="movesOn">Whether another actor will serve the waiters.</param>
    /// <param name="cancellationToken">Cancels the wait for the lease store.</param>
    internal async Task DrainAsync(bool movesOn = false, CancellationToken cancellationToken = default)
    {
        // The drain never fails, so this suppresses only the timeout and the cancellation.
        var drained = BeginDrain(movesOn);
        await drained.WaitAsync(LongestDrain, _table.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!drained.IsCompleted)
        {
            _table.Monitor.RecordUndrained(Key);
        }
    }

    /// <summary>Stops granting and starts all pending store changes.</summary>
    /// <returns>A task that completes when the store has made the changes. It has no timeout.</returns>
    internal Task BeginDrain(bool movesOn = false)
    {
        (object? Keeper, LeaseId Lease) kept;
        lock (_turn)
        {
            kept = _machine.Kept;
        }

        // A client in this process returns an idle cached lease synchronously, so the drain removes it too.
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
