using System.Runtime.CompilerServices;
using LockActors.Engine;

namespace LockActors.Actors;

public sealed partial class LockActor
{
    private static readonly TimeSpan LoadRetry = TimeSpan.FromMilliseconds(100);

    private bool _loaded;
    private bool _toldOverlong;
    private Task<bool>? _loading;

    /// <summary>Why the store's last answer was none.</summary>
    private string? _cause;

    /// <summary>The change that the store is making; there is never more than one.</summary>
    private ConfiguredValueTaskAwaitable<StoreReply>.ConfiguredValueTaskAwaiter _change;
    private Action? _onReply;

    /// <summary>Made for callers that wait until the change under way is over.</summary>
    private TaskCompletionSource? _changeOver;

    /// <summary>Whether the turn under way is that of a store's answer, and the first call that it answered: that one
    /// goes on right after the turn, on the thread that brought the answer.</summary>
    private bool _follows;
    private OpenCall? _answered;

    private ValueTask<StoreReply> Change_NeedsTurn(in StoreEffect effect)
    {
        try
        {
            return ActorInstruments.IsMeasured ? Measure(effect) : Ask(effect);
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

    private static Decision Feed(LockMachine machine, StoreReply reply, Moment now) => reply.Outcome switch
    {
        StoreOutcome.Done => machine.StoreDone(now, reply.Joined, reply.OthersWait, reply.Permits, reply.Fence),
        StoreOutcome.Refused => machine.StoreRefused(reply.Refusal, now),
        _ => machine.StoreFailed(now),
    };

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

    /// <summary>Completes when the store has answered the change under way.</summary>
    private Task ChangeOver_NeedsTurn() =>
        (_changeOver ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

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

        OpenCall? answered;
        lock (_turn)
        {
            if (!TryTakeReply_NeedsTurn(out var reply))
            {
                return;
            }

            _follows = true;
            NoteOverlong_NeedsTurn(reply.Refusal.HeldFor);
            _cause = reply.Cause;
            Run_NeedsTurn(Feed, reply);
            SettleLoading_NeedsTurn();
            _changeOver?.TrySetResult();
            (answered, _answered, _changeOver, _follows) = (_answered, null, null, false);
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

    /// <summary>Takes over what the store knows of the key, once. False when the store does not answer; the next call
    /// tries again.</summary>
    public Task<bool> LoadAsync()
    {
        lock (_turn)
        {
            return _loaded ? Task.FromResult(!_isOver) : BeginLoading_NeedsTurn();
        }
    }

    /// <summary>A lease that was placed tells all that the store could. Otherwise the store is asked as soon as a
    /// request must know; it stands in the queue meanwhile, so its wait and its place count from its arrival. Within
    /// the turn.</summary>
    private void SettleLoading_NeedsTurn()
    {
        if (_loaded)
        {
            return;
        }

        _loaded = !_machine.AwaitsRestore;
        if (_machine.NeedsRestore && !_leaves)
        {
            BeginLoading_NeedsTurn();
        }
    }

    /// <summary>Asks the store, unless it is being asked.</summary>
    private Task<bool> BeginLoading_NeedsTurn()
    {
        _machine.ExpectRestore();
        return _loading ??= LoadOnceAsync();
    }

    private async Task<bool> LoadOnceAsync()
    {
        // Outside the turn, and not on a context of the first caller, which may never run it.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        if (await IsPlacedAsync().ConfigureAwait(false))
        {
            return !IsOver;
        }

        var askedAt = _table.Time.Monotonic();
        try
        {
            return Take(await _table.Store.LoadAsync(Key).ConfigureAwait(false), askedAt);
        }
        catch (InvariantViolationException error)
        {
            lock (_turn)
            {
                _loading = null;
                Fault_NeedsTurn(error);
                return false;
            }
        }
        catch (Exception)
        {
            return Take(StoredState.Unknown, askedAt);
        }
    }

    /// <summary>Waits for a placing that is under way, which may make the question pointless.</summary>
    private async ValueTask<bool> IsPlacedAsync()
    {
        while (true)
        {
            Task change;
            lock (_turn)
            {
                if (_loaded)
                {
                    _loading = null;
                    return true;
                }

                if (!_machine.IsChanging)
                {
                    return false;
                }

                change = ChangeOver_NeedsTurn();
            }

            await change.ConfigureAwait(false);
        }
    }

    private bool Take(in StoredState state, TimeSpan askedAt)
    {
        lock (_turn)
        {
            _loading = null;
            if (!state.IsKnown)
            {
                // An answer leaves the reason of the change before it, which may be on its way to a caller.
                _cause = state.Cause;
                Run_NeedsTurn(static (machine, _, now) => machine.RestoreFailed(now), 0);
                if (_machine.NeedsRestore)
                {
                    Background.Watch(LoadAgainAsync(), static _ => { });
                }

                return false;
            }

            NoteOverlong_NeedsTurn(state.Lease?.Left ?? TimeSpan.Zero);
            Run_NeedsTurn(
                static (machine, it, now) => machine.Restore(it.Lease, it.Fence, it.askedAt, now),
                (Lease: state.LeaseFor(_table.Service), state.Fence, askedAt));
            _loaded = true;
            return !_isOver;
        }
    }

    /// <summary>A store that cannot be asked what it knows is asked again for as long as requests wait.</summary>
    private async Task LoadAgainAsync()
    {
        await Task.Delay(LoadRetry, _table.Time).ConfigureAwait(false);
        lock (_turn)
        {
            if (!_loaded && _machine.NeedsRestore)
            {
                BeginLoading_NeedsTurn();
            }
        }
    }
}
