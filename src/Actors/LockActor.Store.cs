using System.Runtime.CompilerServices;
using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>Calls to the lease store, their replies, and the store's notifications.</summary>
public sealed partial class LockActor
{
    /// <summary>The result of a load, until it is passed to the state machine.</summary>
    private StrongBox<StoredState>? _loaded;

    /// <summary>Why the last store call failed, or null if it succeeded.</summary>
    private string? _cause;

    /// <summary>The store call in flight. There is never more than one.</summary>
    private ConfiguredValueTaskAwaitable<StoreReply>.ConfiguredValueTaskAwaiter _change;
    private Action? _onReply;
    private StandbyWriteGuard? _standbyGuard;
    private OutdatedLeaseGuard _outdatedGuard;

    /// <summary>Whether the current turn handles a store reply. The first call that such a turn answers resumes right
    /// after it, on the same thread.</summary>
    private bool _isHandlingReply;
    private IPendingCall? _answered;

    /// <summary>The key's slot in the table's gate, from its first acquire until the store has granted the lock or
    /// shown its holder.</summary>
    private AcquireGate.Slot? _slot;

    /// <summary>Whether a store call has failed since the key got its slot.</summary>
    private bool _hasStoreFailed;

    /// <inheritdoc cref="LockMachine.MayHaveLostLease"/>
    internal bool MayHaveLostLease
    {
        get
        {
            lock (_turn)
            {
                return (!_isOver || KeepsRestoring) && _machine.MayHaveLostLease;
            }
        }
    }

    /// <summary>Whether an acquire may run now. A key that is in use needs no slot, because its callers share one store
    /// call at a time.</summary>
    private bool TryAdmit_NeedsTurn(AcquireGate.Slot? slot)
    {
        if (_table.Gate is not { } gate || _slot is not null || _isOver || _machine.HasCallers)
        {
            slot?.End(LimitedCallOutcome.Unanswered);
            return true;
        }

        _hasStoreFailed = false;
        _slot = slot ?? gate.TryEnter();
        return _slot is not null;
    }

    private void FreeSlot_NeedsTurn()
    {
        if (_slot is { } slot && (_isOver || !_machine.IsChanging || _machine.Tally(_machine.At.Monotonic).Held))
        {
            _slot = null;
            slot.End(_isOver || _hasStoreFailed ? LimitedCallOutcome.Unanswered : LimitedCallOutcome.Answered);
        }
    }

    private ValueTask<StoreReply> CallStore_NeedsTurn(in StoreEffect effect)
    {
        if (_activation is not { IsStandby: true } standby || effect.Verb == StoreVerb.Load)
        {
            return Send_NeedsTurn(effect);
        }

        _table.Coordinator?.OnStandbyWriting();
        return (_standbyGuard ??= new()).WriteAsync(standby, effect, _machine.IsGranting, Send_NeedsTurn);
    }

    /// <summary>Lets a standby grant again after a data loss that has been mended, if it has no waiter and no lease
    /// but one that it has only loaded. It then knows no more than a new actor, which would grant too.</summary>
    internal void ForgetMendedLoss()
    {
        lock (_turn)
        {
            if (_standbyGuard is not null && !_machine.IsChanging && _activation is { MayGrant: true }
                && _machine.KnowsOnlyStoredState(_table.Time.Monotonic()))
            {
                _standbyGuard = null;
            }
        }
    }

    private ValueTask<StoreReply> Send_NeedsTurn(in StoreEffect effect)
    {
        try
        {
            if (_table.Coordinator is { } coordinator)
            {
                coordinator.OnWriting(effect.Ttl);
                _outdatedGuard.OnStoreCall(coordinator);
            }

            if ((effect.Verb is StoreVerb.Place or StoreVerb.Replace || effect.ServesGrant)
                && _table.GrantGuard?.MayGrantAsync() is { } mayGrant
                && !(mayGrant.IsCompletedSuccessfully && mayGrant.Result))
            {
                return GrantIfAllowedAsync(mayGrant, effect);
            }

            return effect.Verb == StoreVerb.Load
                ? LoadFromStoreAsync()
                : LeaseStoreDispatcher.ChangeAsync(_table, Key, effect);
        }
        catch (Exception error) when (error is not InvariantViolationException)
        {
            return new(StoreReply.Failed);
        }
    }

    private async ValueTask<StoreReply> GrantIfAllowedAsync(Task<bool> mayGrant, StoreEffect effect) =>
        await mayGrant.ConfigureAwait(false)
            ? await LeaseStoreDispatcher.ChangeAsync(_table, Key, effect).ConfigureAwait(false)
            : StoreReply.Unanswered("the silo of the lock was declared dead");

    private async ValueTask<StoreReply> LoadFromStoreAsync()
    {
        var coordinator = _table.Coordinator;
        var settledLosses = coordinator?.SettledLosses ?? 0;
        var state = await _table.Store.LoadAsync(Key).ConfigureAwait(false);
        if (coordinator is not null && state.IsKnown
            && await MayPrecedeRestoreAsync(state, coordinator, settledLosses).ConfigureAwait(false))
        {
            state = StoredState.Unanswered("the lease store may have lost data, which not every silo has restored yet");
        }

        _loaded = state.IsKnown ? new(state) : null;
        return state.IsKnown ? StoreReply.Done : StoreReply.Unanswered(state.Cause);
    }

    /// <summary>Whether a load may lack a lease or holders that are about to be restored. A caller must then not be
    /// told that it has lost its lease, and this actor must not forget the holders that only it knows.</summary>
    private async ValueTask<bool> MayPrecedeRestoreAsync(
        StoredState state, IRestoreCoordinator coordinator, int settledLosses)
    {
        var loaded = state.Leases;
        if (Read(machine =>
            machine.PrecedesRecoveredLease(loaded, state.Fence) || machine.LacksCallersLeaseOrHold(loaded)))
        {
            return await coordinator.MayBeRestoredAsync(Key, settledLosses).ConfigureAwait(false);
        }

        // Once this silo has restored its leases after a loss, the machine knows of that loss. But if no loss was
        // noticed, the probe has failed, and one may yet be reported.
        return Read(machine => machine.IsContradictedBy(loaded))
            && await coordinator.MayBeRestoredAsync(Key, settledLosses).ConfigureAwait(false)
            && !(_table.HasRestoredLeases && coordinator.IsRestoringSince(settledLosses));
    }

    private Decision ApplyReply_NeedsTurn(StoreReply reply, Moment now)
    {
        var isRestoringFreeKey = _activation is { IsStandby: true } && _machine.MayHaveLostLease
            && (_loaded?.Value.Leases is [] || reply.Refusal.Kind == StoreRefusalKind.Absent);
        var decision = PassToMachine_NeedsTurn(reply, now);
        if (isRestoringFreeKey && _machine.HasHoldersOfLostLease)
        {
            // The grain may have restored the lease from outdated memory, and ended it without knowing these holders.
            _table.Coordinator?.OnRestorerLost();
        }

        return decision;
    }

    private Decision PassToMachine_NeedsTurn(StoreReply reply, Moment now)
    {
        _hasStoreFailed |= reply.Outcome == StoreOutcome.Failed;
        _table.HasStoreFailed = reply.Outcome == StoreOutcome.Failed;
        if (_loaded?.Value is { } found)
        {
            // The cause of an earlier failure is kept, because a caller may be about to read it.
            _loaded = null;
            if (_table.Coordinator is { } coordinator)
            {
                var followsMigration = _machine.UnloadedLeaseUntil > now.Monotonic;
                _outdatedGuard.OnLoaded(Key, found.Leases, followsMigration, coordinator);
            }

            return _machine.StoreLoaded(found.Leases, found.Fence, now, _table.NextClaimBits());
        }

        if (reply.Outcome == StoreOutcome.Done && _table.Coordinator is not null
            && _machine.ExtensionInFlight is { } extension)
        {
            reply = _outdatedGuard.Check(reply, extension, _table);
        }

        _cause = reply.Cause ?? (_machine.HasFailedUpgrade ? _cause : null);
        _watch.OnStoreReply(reply);
        return reply.Outcome switch
        {
            StoreOutcome.Done => _machine.StoreDone(
                now, reply.Joined, reply.OthersWait, reply.Permits, reply.Fence, reply.AdmitsNoHolder),
            StoreOutcome.Refused => _machine.StoreRefused(reply.Refusal, now),
            _ => _machine.StoreFailed(now),
        };
    }

    /// <summary>Whether a store call is in flight, and no holder is in the way of a waiting request.</summary>
    internal bool IsAwaitingStoreFor(RequestId request)
    {
        lock (_turn)
        {
            return !_isOver && _machine.IsChanging && !_machine.IsKeptOut(request, _table.Time.Monotonic());
        }
    }

    /// <summary>Marks the reply to an acquire that may be outdated, so that its router can look for a standby.
    /// </summary>
    private AcquireReply MarkIfStoreIsFailing(in AcquireReply reply) =>
        _table.HasStoreFailed && reply.Outcome is not (LockOutcome.Granted or LockOutcome.Rejected)
            ? reply with { IsStoreFailing = true }
            : reply;

    /// <summary>Adds the store's error to the reply to an acquire. A wait that timed out while the store was failing
    /// and no holder was in its way is reported as unavailable, because no other client won the lock.</summary>
    private AcquireReply Explain(in AcquireReply reply, RequestId request)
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
            if (_isOver || _machine.IsKeptOut(request, _table.Time.Monotonic()))
            {
                return reply;
            }

            return reply.Outcome == LockOutcome.Queued
                ? reply with { Cause = cause }
                : new AcquireReply(LockOutcome.Unavailable, Cause: cause);
        }
    }

    /// <summary>Rewrites the key's lease, because the store may have lost it.</summary>
    internal void Reclaim()
    {
        lock (_turn)
        {
            Run_NeedsTurn(static (machine, _, now) => machine.Reclaim(now), 0, isForRestore: true);
        }
    }

    /// <summary>Repeats a <see cref="Reclaim"/> whose write has failed.</summary>
    internal void RetryReclaim()
    {
        lock (_turn)
        {
            if (_machine is { MayHaveLostLease: true, IsChanging: false })
            {
                Run_NeedsTurn(static (machine, _, now) => machine.Reclaim(now), 0, isForRestore: true);
            }
        }
    }

    /// <summary>Reports that another process requests the lock, whose lease may be cached here.</summary>
    internal void OnWantedElsewhere()
    {
        lock (_turn)
        {
            Run_NeedsTurn(static (machine, _, now) => machine.WantedElsewhere(now), 0);
        }
    }

    /// <summary>Reports that an outside holder may have released the lock.</summary>
    internal void OnOutsideEnded()
    {
        lock (_turn)
        {
            Run_NeedsTurn(static (machine, _, now) => machine.OutsideEnded(now), 0);
        }
    }

    /// <summary>Continues when the store replies. The actor stores the awaiter itself, because a task for each store
    /// call would be a tenth of what an acquire allocates.</summary>
    private void AwaitStore_NeedsTurn(ValueTask<StoreReply> change)
    {
        _change = change.ConfigureAwait(false).GetAwaiter();
        _change.OnCompleted(_onReply ??= OnReply);
    }

    private void OnReply()
    {
        if (_turn.IsHeldByCurrentThread)
        {
            // The store completed the call synchronously, and the turn that made it is still running.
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

            _isHandlingReply = true;
            Run_NeedsTurn(
                static (_, it, now) => it.Actor.ApplyReply_NeedsTurn(it.reply, now),
                (Actor: this, reply),
                isForRestore: true);
            if (_machine.HasMetOverlongKey)
            {
                _recorder.CheckRemainingTime(_table.Monitor, Key, reply.Refusal.HeldFor, _table.Limits);
            }

            answered = _answered;
            _answered = null;
            _isHandlingReply = false;
        }

        answered?.Answer();
    }

    /// <summary>Reads the result of the completed store call.</summary>
    /// <returns>False if the store violated an invariant.</returns>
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
            // Stores must not throw. If one does, the outcome is unknown, as after a timeout.
        }

        return true;
    }
}
