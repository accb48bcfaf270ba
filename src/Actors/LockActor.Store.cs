using System.Runtime.CompilerServices;
using LockActors.Engine;

namespace LockActors.Actors;

public sealed partial class LockActor
{
    private bool _toldOverlong;

    /// <summary>What a load found, on its way to the machine.</summary>
    private StrongBox<StoredState>? _found;

    /// <summary>Why the store's last answer was none.</summary>
    private string? _cause;

    /// <summary>The change that the store is making; there is never more than one.</summary>
    private ConfiguredValueTaskAwaitable<StoreReply>.ConfiguredValueTaskAwaiter _change;
    private Action? _onReply;

    /// <summary>Whether the turn under way is that of a store's answer, and the first call that it answered: that one
    /// goes on right after the turn, on the thread that brought the answer.</summary>
    private bool _follows;
    private IPendingCall? _answered;

    private ValueTask<StoreReply> Change_NeedsTurn(in StoreEffect effect)
    {
        try
        {
            return effect.Verb == StoreVerb.Load ? FindAsync()
                : ActorInstruments.IsMeasured ? Measure(effect)
                : Ask(effect);
        }
        catch (Exception error) when (error is not InvariantViolationException)
        {
            return new(StoreReply.Failed);
        }
    }

    private ValueTask<StoreReply> Measure(StoreEffect effect) =>
        ActorInstruments.MeasureAsync(Key, effect.Verb, _table.Time, () => Ask(effect));

    private ValueTask<StoreReply> Ask(in StoreEffect effect) => effect.Verb switch
    {
        StoreVerb.Place => _table.Store.PlaceAsync(Key, effect),
        StoreVerb.Replace => _table.Store.ReplaceAsync(Key, effect),
        StoreVerb.Extend => _table.Store.ExtendAsync(Key, effect),
        StoreVerb.Remove => _table.Store.RemoveAsync(Key, effect),
        StoreVerb.RemoveOverlong => _table.Store.RemoveOverlongAsync(Key, effect),
        _ => throw new InvariantViolationException($"the store can {effect.Verb}"),
    };

    private async ValueTask<StoreReply> FindAsync()
    {
        var state = await _table.Store.LoadAsync(Key).ConfigureAwait(false);
        _found = state.IsKnown ? new(state) : null;
        return state.IsKnown ? StoreReply.Done : StoreReply.Unanswered(state.Cause);
    }

    private Decision Feed_NeedsTurn(in StoreReply reply, Moment now)
    {
        if (_found?.Value is { } found)
        {
            // The reason of the change before it stays: it may be on its way to a caller.
            _found = null;
            NoteOverlong_NeedsTurn(found.Lease?.Left ?? TimeSpan.Zero);
            return _machine.StoreLoaded(found.Leases, found.Fence, now);
        }

        _cause = reply.Cause;
        NoteQueued_NeedsTurn(reply);
        return reply.Outcome switch
        {
            StoreOutcome.Done => _machine.StoreDone(now, reply.Joined, reply.OthersWait, reply.Permits, reply.Fence),
            StoreOutcome.Refused => _machine.StoreRefused(reply.Refusal, now),
            _ => _machine.StoreFailed(now),
        };
    }

    /// <summary>An acquire that the store left without an answer tells why. One whose wait ended while the store
    /// failed, and no client held the lock, did not lose it to another one.</summary>
    private AcquireReply Explain(in AcquireReply reply)
    {
        if (Volatile.Read(ref _cause) is not { } cause
            || reply.Outcome is not (LockOutcome.Unavailable or LockOutcome.Queued or LockOutcome.TimedOut))
        {
            return reply;
        }

        if (reply.Outcome == LockOutcome.Unavailable)
        {
            return reply with { Cause = cause };
        }

        lock (_turn)
        {
            var isHeld = _isOver || _machine.Tally(_table.Time.Monotonic()).Held;
            return isHeld ? reply
                : reply.Outcome == LockOutcome.Queued ? reply with { Cause = cause }
                : new AcquireReply(LockOutcome.Unavailable, Cause: cause);
        }
    }

    /// <summary>The store may have forgotten the key's lease, and is told of it again.</summary>
    internal void Reclaim()
    {
        lock (_turn)
        {
            Run_NeedsTurn(static (machine, _, now) => machine.Reclaim(now), 0);
        }
    }

    /// <summary>Goes on when the store answers. The actor keeps the place itself: a task for each change was a tenth of
    /// what a lock allocates.</summary>
    private void Follow_NeedsTurn(ValueTask<StoreReply> change)
    {
        _change = change.ConfigureAwait(false).GetAwaiter();
        _change.OnCompleted(_onReply ??= OnReply);
    }

    private void OnReply()
    {
        if (_turn.IsHeldByCurrentThread)
        {
            // A store that answers while it is still being asked: that turn is not over.
            ThreadPool.QueueUserWorkItem(static actor => actor.OnReply(), this, preferLocal: true);
            return;
        }

        IPendingCall? answered;
        lock (_turn)
        {
            if (!TryTakeReply_NeedsTurn(out var reply))
            {
                return;
            }

            _follows = true;
            NoteOverlong_NeedsTurn(reply.Refusal.HeldFor);
            Run_NeedsTurn(static (_, it, now) => it.Actor.Feed_NeedsTurn(it.reply, now), (Actor: this, reply));
            answered = _answered;
            _answered = null;
            _follows = false;
        }

        answered?.Answer();
    }

    /// <summary>False when the store broke an invariant.</summary>
    private bool TryTakeReply_NeedsTurn(out StoreReply reply)
    {
        reply = StoreReply.Failed;
        var change = _change;
        _change = default;
        try
        {
            reply = change.GetResult();
        }
        catch (InvariantViolationException error)
        {
            Fault_NeedsTurn(error);
            return false;
        }
        catch (Exception)
        {
            // A store that breaks its word not to throw has an unknown outcome like one that does not answer.
        }

        return true;
    }

    /// <summary>Tells once that the store holds the key for longer than any lease lasts.</summary>
    private void NoteOverlong_NeedsTurn(TimeSpan left)
    {
        var longest = Drift.GrantorDeadline(TimeSpan.Zero, _table.Limits.MaxTtl);
        if (left > longest && left < TimeSpan.MaxValue && !_toldOverlong)
        {
            _toldOverlong = true;
            _table.Monitor.RecordOverlong(Key, left, longest);
        }
    }
}
