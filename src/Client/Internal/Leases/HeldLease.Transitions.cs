namespace LockActors.Client;

/// <summary>The state transitions of a lease: on timers, on replies from the service, and at the end of a
/// tenure.</summary>
internal sealed partial class HeldLease
{
    /// <summary>Whether a holder's <see cref="Tenure"/> is current, as far as the client knows. It takes no lock, so
    /// the result may be stale at once.</summary>
    public bool IsHeldIn(int tenure) => _state == State.Held && tenure == _tenure;

    /// <summary>Pins the lease to its current holder, which is waiting for another lock: the lease then identifies that
    /// holder in deadlock queries, and is not handed off. Returns null if the holder's <see cref="Tenure"/> has ended,
    /// if the wait is at another service, which must not learn the lease id, or if the lease is saved, so that another
    /// handle may release it.</summary>
    public HeldLock? Claim(int tenure, DeadlockDetector detector)
    {
        lock (_gate)
        {
            if (!IsHeldIn(tenure) || IsSaved || detector.Service != _runtime.Service)
            {
                return null;
            }

            _claimedBy = detector;
            return new HeldLock(Key, Id) { Context = Context };
        }
    }

    /// <summary>Handles the lease's timer: starts a background renewal, or signals that the lock is lost.</summary>
    public void OnDue(TimeSpan due)
    {
        int tenure;
        bool abandoned;
        bool wasIdle;
        lock (_gate)
        {
            if (!IsAlive || !_timer.TryReach(due))
            {
                return;
            }

            var now = Now();
            if (HasExpired_NeedsLock(now))
            {
                _runtime.Expiries.Add(this);
                return;
            }

            if (_runtime.IsClosed)
            {
                _schedule.MarkClosed();
            }

            var isDue = _schedule.IsAttemptDueAt(now);
            wasIdle = _reuse?.IsIdleTooLong_NeedsLock(now) == true;
            abandoned = isDue && _state == State.Held && _handle.IsCollected();
            if (abandoned)
            {
                // The application may still hold the LostToken without the handle.
                LossSignal.Fire(this);
            }
            else if (isDue && !wasIdle)
            {
                _schedule.MarkAttempt();
                _runtime.Batch.Add(this);
            }

            tenure = _tenure;
            ScheduleNext_NeedsLock();
        }

        // Outside the lock: the calls start synchronously, and must not block threads that read the handle.
        if (wasIdle)
        {
            _reuse?.ReleaseIdle();
        }
        else if (abandoned && IsSaved)
        {
            Detach();
        }
        else if (abandoned)
        {
            _runtime.Log.HandleAbandoned(Key, TokenOf(tenure));
            ReleaseForHolder(tenure);
        }
    }

    /// <summary>The source of the LostToken, if a loss has yet to cancel it.</summary>
    public CancellationTokenSource? UnfiredLossSource()
    {
        lock (_gate)
        {
            return CancelsWhenLost ? _lost.Unfired : null;
        }
    }

    public void OnLossCallbackFailed(Exception error) => _runtime.Log.LostCallbackThrew(error, Key);

    /// <summary>Records the loss of the lease, if its validity has ended.</summary>
    public void LoseIfOver()
    {
        lock (_gate)
        {
            LoseIfOver_NeedsLock(Now());
        }
    }

    /// <summary>Ends a holder's <see cref="Tenure"/> whose grain activation has ended, and signals the loss to code
    /// that still uses the handle. The lock is released, unless it is saved.</summary>
    public void EndWithActivation(int tenure, GrainLockOwner activation)
    {
        lock (_gate)
        {
            if (!IsHeldIn(tenure))
            {
                return;
            }

            // Create the token now, so that code that first reads it before the release gets one that fires.
            _ = _lost.Token(isOver: false);
            LossSignal.Fire(this);
        }

        if (IsSaved)
        {
            Detach();
            return;
        }

        ReleaseForHolder(tenure);
        _runtime.ActivationEnds.OnReleased(Key, activation);
    }

    /// <summary>Call just before sending a renewal that may have been throttled. Returns false if it is no longer
    /// needed.</summary>
    /// <inheritdoc cref="RenewalSchedule.MarkSent" path="/param"/>
    public bool TryBeginRenewal(double jitter, bool isServiceOverloaded)
    {
        lock (_gate)
        {
            if (!IsAlive)
            {
                return false;
            }

            _schedule.MarkSent(Now(), jitter, isServiceOverloaded);
            ScheduleNext_NeedsLock();
            return true;
        }
    }

    /// <summary>Applies the reply to a renewal.</summary>
    public void Apply(in RenewReply reply)
    {
        ApplyTimes(reply);
        _reuse?.OnRenewalReply(reply);
    }

    /// <summary>Ends a holder's <see cref="Tenure"/> without releasing the lease. Another tenure or an idle time must
    /// begin at once.</summary>
    public void EndTenure_NeedsLock(TimeSpan now)
    {
        _runtime.Instruments.OnHeld(Mode, EndReason.Released, now - _since);
        _tenure++;
    }

    public ILockHandle BeginTenure_NeedsLock(AcquireOptions options, TimeSpan now)
    {
        _state = State.Held;
        _since = now;
        _options = options;
        _lost = default;
        _schedule.BeginTenure(options, now);
        ScheduleNext_NeedsLock();
        return NewHandle_NeedsLock();
    }

    public void BeginIdle_NeedsLock()
    {
        _state = State.Idle;
        ScheduleNext_NeedsLock();
    }

    /// <summary>Ends a lease that has no holder, and returns what the caller must release.</summary>
    public LeaseHold EndIdle_NeedsLock()
    {
        _state = State.Released;
        _timer.Stop(this, _runtime.Timer);
        _queue = null;
        return new LeaseHold(_grant, _hold, Context);
    }

    /// <summary>Releases a holder's <see cref="Tenure"/> in the background, on behalf of a holder that can no longer do
    /// so.</summary>
    private void ReleaseForHolder(int tenure) => BackgroundWork.Run(
        () => Context.Call(ended => ReleaseAsync(ended, CancellationToken.None).AsTask(), tenure),
        _runtime.Log.BackgroundWorkFailed);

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
                case RenewOutcome.Renewed when ShowsLostUpgrade_NeedsLock(reply):
                    Lose_NeedsLock(EndReason.Lost, now);
                    return;
                case RenewOutcome.Renewed:
                    _renewalFailure = null;
                    _schedule.MarkRenewed(reply, now, _runtime.Timer.Count);
                    break;
                case RenewOutcome.Lost when _state == State.Idle:
                    return;
                case RenewOutcome.Lost:
                    Lose_NeedsLock(reply.Reason, now);
                    return;
                case RenewOutcome.Unavailable when reply.IsOverloaded:
                    _schedule.MarkTurnedAway(now);
                    LogFailure_NeedsLock(reply, now);
                    break;
                default:
                    _schedule.MarkFailed(now);
                    LogFailure_NeedsLock(reply, now);
                    break;
            }

            ScheduleNext_NeedsLock();
        }
    }

    /// <summary>Logs only the first failure until a renewal succeeds, because retries become more and more frequent.
    /// </summary>
    private void LogFailure_NeedsLock(in RenewReply reply, TimeSpan now)
    {
        var isFirst = _renewalFailure is null;
        _renewalFailure = reply.Violation?.Message ?? reply.Cause ?? reply.Outcome.ToString();
        if (isFirst)
        {
            _runtime.Log.RenewalFailed(Key, _renewalFailure, _schedule.ValidUntil - now);
        }
    }

    private void ScheduleNext_NeedsLock()
    {
        var due = _schedule.NextDue;
        _timer.MoveTo(_reuse?.NextDue is { } idleUntil && idleUntil < due ? idleUntil : due, this, _runtime.Timer);
    }

    /// <summary>Ends the last tenure.</summary>
    /// <returns>Whether a release must be sent. A lease that expired by this process's clock may still exist at the
    /// service; and after the store loses a lease, the service grants nothing until its holder is done. Another
    /// handle may still be renewing a saved lease that expired here.</returns>
    private bool End_NeedsLock(TimeSpan now)
    {
        var wasLost = _state == State.Lost;
        if (!wasLost)
        {
            _runtime.Instruments.OnHeld(Mode, EndReason.Released, now - _since);
        }

        _state = State.Released;
        _handle.Clear();
        _timer.Stop(this, _runtime.Timer);
        _reuse?.OnEnded();
        return !wasLost || _reason is EndReason.Lost or EndReason.None || (_reason == EndReason.Expired && !IsSaved);
    }

    /// <summary>Defers the release until <see cref="AcquireOptions.MinHold"/> has elapsed. The lease already covers
    /// that time from the request. In a re-entrancy scope, it is extended to cover it from the grant.</summary>
    private async ValueTask<bool> ReleaseLateAsync(LeaseHold hold, bool isHeld)
    {
        // The service accepts these two calls in either order, so they are sent concurrently.
        var extended = isHeld && _hold is not null
            ? DelayedRelease.ExtendAsync(_runtime, hold, Ttl)
            : Task.CompletedTask;
        var announced = isHeld ? DelayedRelease.AnnounceAsync(_runtime, hold) : Task.CompletedTask;
        await extended.ConfigureAwait(false);
        BackgroundWork.Watch(
            BackgroundWork.Detach(() => DelayedRelease.SendAsync(_runtime, hold, _minHoldUntil)),
            _runtime.Log.BackgroundWorkFailed);
        await announced.ConfigureAwait(false);
        return isHeld;
    }

    private bool HasExpired_NeedsLock(TimeSpan now) => _state == State.Held && !_schedule.IsValidAt(now);

    private void LoseIfOver_NeedsLock(TimeSpan now)
    {
        if (HasExpired_NeedsLock(now))
        {
            Lose_NeedsLock(EndReason.Expired, now);
        }
    }

    private void Lose_NeedsLock(EndReason reason, TimeSpan now)
    {
        _state = State.Lost;
        _reason = reason;
        _reuse?.OnEnded();
        _schedule.MarkLost(now);

        // Signal the holder first, because a logger or a listener may throw.
        LossSignal.Fire(this);

        // The next local waiter sends its own request to the service.
        var queue = _queue;
        _queue = null;
        queue?.FreeSlot();
        if (!IsSaved || reason != EndReason.Released)
        {
            _runtime.Log.LockLost(Key, TokenOf(_tenure), reason, LockLostException.DescribeFailure(_renewalFailure));
        }

        _runtime.Instruments.OnHeld(Mode, reason, now - _since);
    }
}
