namespace LockActors.Client;

/// <summary>What changes a lease: time, answers of the service, the end of a turn.</summary>
internal sealed partial class HeldLease
{
    /// <summary>Whether a turn goes on, as far as its client knows. Without the lease's lock, for this moment
    /// only.</summary>
    public bool IsHeldIn(int turn) => _state == State.Held && turn == _turn;

    /// <summary>The code that has this turn waits for another lock: from now on the lease stands for it alone, and is
    /// not handed over. Null when the turn is over, and for a wait at another service, which must not know its
    /// id.</summary>
    public HeldLock? Claim(int turn, DeadlockDetector watch)
    {
        lock (_gate)
        {
            if (!IsHeldIn(turn) || watch.Service != _runtime.Service)
            {
                return null;
            }

            _claimedBy = watch;
            return new HeldLock(Key, Id);
        }
    }

    /// <summary>Does what is due: renews in the background, or tells that the lock is lost.</summary>
    public void OnDue(TimeSpan due)
    {
        int turn;
        bool confirms;
        bool abandoned;
        bool wasIdle;
        lock (_gate)
        {
            if (!IsAlive || !_watch.TryReach(due))
            {
                return;
            }

            var now = Now();
            LoseIfOver_NeedsLock(now);
            if (!IsAlive)
            {
                return;
            }

            if (_runtime.IsClosed)
            {
                _schedule.MarkClosed();
            }

            var isDue = _schedule.IsAttemptDueAt(now);
            wasIdle = _state == State.Idle && (now >= _idleUntil || !_schedule.IsFreshAt(now));
            confirms = isDue && _schedule.NeedsConfirm;
            abandoned = isDue && !confirms && _state == State.Held && _handle.IsGone();
            if (abandoned)
            {
                // The application may have kept the token alone.
                SignalLost_NeedsLock();
            }
            else if (isDue && !wasIdle)
            {
                _schedule.MarkAttempt();
                if (!confirms)
                {
                    _runtime.Batch.Add(this);
                }
            }

            turn = _turn;
            WatchNext_NeedsLock();
        }

        // Not under the lock: the beginning of a call runs here, and who looks at the handle meanwhile must not wait.
        if (wasIdle)
        {
            GiveBack();
        }
        else if (confirms)
        {
            BackgroundWork.Watch(
                LeaseRenewer.RunAsync(_runtime, this, confirm: true), _runtime.Log.BackgroundWorkFailed);
        }
        else if (abandoned)
        {
            _runtime.Log.HandleAbandoned(Key, TokenOf(turn));
            BackgroundWork.Run(
                () => ReleaseAsync(turn, CancellationToken.None).AsTask(), _runtime.Log.BackgroundWorkFailed);
        }
    }

    /// <summary>Releases a turn whose grain activation has ended. Code that still uses the handle is told.</summary>
    public void EndWithActivation(int turn, HolderName grain)
    {
        lock (_gate)
        {
            if (!IsHeldIn(turn))
            {
                return;
            }

            // Made now, so that code which first asks for it before the release gets one that fires.
            _ = _lost.Token(isOver: false);
            SignalLost_NeedsLock();
        }

        BackgroundWork.Run(
            () => ReleaseAsync(turn, CancellationToken.None).AsTask(), _runtime.Log.BackgroundWorkFailed);
        _runtime.Log.ReleasedWithActivation(Key, grain.Value);
    }

    /// <summary>Before a renewal that may have had to wait is sent: whether it is still of use.</summary>
    public bool TryBeginRenewal()
    {
        lock (_gate)
        {
            if (!IsAlive)
            {
                return false;
            }

            _schedule.MarkSent(Now());
            WatchNext_NeedsLock();
            return true;
        }
    }

    /// <summary>Takes the answer to a renewal or a confirmation.</summary>
    public void Apply(in RenewReply reply)
    {
        ApplyTimes(reply);
        if (reply.Outcome == RenewOutcome.Lost || (reply.Outcome == RenewOutcome.Renewed && !reply.MayKeep))
        {
            BackgroundWork.Watch(RecallAsync().AsTask(), _runtime.Log.BackgroundWorkFailed);
        }
    }

    private void ApplyTimes(in RenewReply reply)
    {
        lock (_gate)
        {
            var now = Now();
            LoseIfOver_NeedsLock(now);
            if (!IsAlive)
            {
                return;
            }

            switch (reply.Outcome)
            {
                case RenewOutcome.Renewed:
                    _renewalFailed = false;
                    _schedule.MarkRenewed(reply, now);
                    break;
                case RenewOutcome.Lost when _state == State.Idle:
                    return;
                case RenewOutcome.Lost:
                    Lose_NeedsLock(reply.Reason, now);
                    return;
                default:
                    _schedule.MarkFailed(now);
                    TellFailure_NeedsLock(reply, now);
                    break;
            }

            WatchNext_NeedsLock();
        }
    }

    /// <summary>Once for all attempts until one succeeds: they come ever sooner.</summary>
    private void TellFailure_NeedsLock(in RenewReply reply, TimeSpan now)
    {
        if (!_renewalFailed)
        {
            _renewalFailed = true;
            var outcome = reply.Violation?.Message ?? reply.Cause ?? reply.Outcome.ToString();
            _runtime.Log.RenewalFailed(Key, outcome, _schedule.ValidUntil - now);
        }
    }

    private void WatchNext_NeedsLock()
    {
        var due = _schedule.NextDue;
        _watch.MoveTo(_state == State.Idle && _idleUntil < due ? _idleUntil : due, this, _runtime.Watch);
    }

    /// <summary>Ends the last turn.</summary>
    /// <returns>Whether the service must be told. A lock that was lost by this process's own clock may still stand
    /// there, and after one that the store lost, the service grants nothing until its holder is done.</returns>
    private bool End_NeedsLock(TimeSpan now)
    {
        var wasLost = _state == State.Lost;
        if (!wasLost)
        {
            ClientInstruments.OnHeld(Mode, EndReason.Released, now - _since);
        }

        _state = State.Released;
        _handle.Clear();
        _watch.Stop(this, _runtime.Watch);
        ForgetKept();
        return !wasLost || _reason is EndReason.Expired or EndReason.Lost or EndReason.None;
    }

    /// <summary>Leaves the lease to its holder's <see cref="AcquireOptions.MinHold"/>. Its time to live covers that,
    /// except where the grant is not confirmed yet, and in a scope, whose first hold chose the time to live.</summary>
    private async ValueTask<bool> ReleaseLateAsync(bool isHeld)
    {
        // The service takes these two in either order, so they share the time of one round trip.
        var extended = isHeld && (_schedule.NeedsConfirm || _hold is not null)
            ? MinHoldRelease.ExtendAsync(_runtime, _grant, Ttl)
            : Task.CompletedTask;
        var announced = isHeld ? MinHoldRelease.AnnounceAsync(_runtime, _grant, _hold) : Task.CompletedTask;
        await extended.ConfigureAwait(false);
        BackgroundWork.Watch(
            BackgroundWork.Detach(() => MinHoldRelease.SendAsync(_runtime, _grant, _hold, _keepUntil)),
            _runtime.Log.BackgroundWorkFailed);
        await announced.ConfigureAwait(false);
        return isHeld;
    }

    private void LoseIfOver_NeedsLock(TimeSpan now)
    {
        if (_state == State.Held && !_schedule.IsValidAt(now))
        {
            Lose_NeedsLock(EndReason.Expired, now);
        }
    }

    private void Lose_NeedsLock(EndReason reason, TimeSpan now)
    {
        _state = State.Lost;
        _reason = reason;
        ForgetKept();
        _schedule.MarkLost(now);

        // The holder first: a log or a listener may fail.
        SignalLost_NeedsLock();

        // The next local waiter asks the service by itself.
        var queue = _queue;
        _queue = null;
        queue?.PassOn();
        _runtime.Log.LockLost(Key, TokenOf(_turn), reason);
        ClientInstruments.OnHeld(Mode, reason, now - _since);
    }

    private void SignalLost_NeedsLock()
    {
        if (CancelsWhenLost)
        {
            _lost.Fire(error => _runtime.Log.LostCallbackThrew(error, Key));
        }
    }
}
