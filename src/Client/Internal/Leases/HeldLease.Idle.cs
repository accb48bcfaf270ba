namespace LockActors.Client;

/// <summary>A lease that stays here when its last holder is done: the next caller takes it without a message, unless
/// another client wanted it first.</summary>
internal sealed partial class HeldLease
{
    private TimeSpan _idleUntil;

    /// <summary>Of a lease that was idle, and is on its way back.</summary>
    private TaskCompletionSource? _givenBack;

    /// <summary>Whether it has a holder here, and a request to the service would recall it.</summary>
    public bool IsHeldAndKept => _state == State.Held && _grant.MayKeep;

    public bool IsIdle => _state == State.Idle;

    private bool IsAlive => _state is State.Held or State.Idle;

    /// <summary>Begins another turn, if the lease is still surely held: the clock is asked under the lease's lock, for
    /// this process may have stood still since anything was due.</summary>
    /// <returns>Null when the service must be asked; then the lease is on its way back.</returns>
    public ILockHandle? TryTakeAgain(AcquireOptions options)
    {
        lock (_gate)
        {
            var now = Now();
            if (_state == State.Idle && _schedule.IsFreshAt(now) && !_runtime.IsClosed
                && (_stay.MayKeep || now < _idleUntil))
            {
                ClientInstruments.OnTakenAgain();
                _state = State.Held;
                return BeginTurn_NeedsLock(options, now);
            }
        }

        GiveBack();
        return null;
    }

    /// <summary>The lease may be kept no longer: another client wants it, the service does not say that none does, or
    /// this client ends.</summary>
    /// <returns>Completes when a lease that was idle is given back.</returns>
    public ValueTask RecallAsync()
    {
        lock (_gate)
        {
            if (!_stay.MayKeep || !IsAlive)
            {
                return new(_givenBack?.Task ?? Task.CompletedTask);
            }

            _stay.Recall(_turn, _queue?.Count ?? 0, Now());
        }

        return GiveBackAsync();
    }

    private void GiveBack() => BackgroundWork.Watch(GiveBackAsync().AsTask(), _runtime.Log.BackgroundWorkFailed);

    /// <summary>Gives the lease back if it is idle.</summary>
    private async ValueTask GiveBackAsync()
    {
        LocalQueue? queue;
        lock (_gate)
        {
            if (_state != State.Idle)
            {
                return;
            }

            _state = State.Released;
            _givenBack = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _watch.Stop(this, _runtime.Watch);
            queue = _queue;
            _queue = null;
        }

        var release = LeaseRelease.SendAsync(_runtime, _grant, _hold);

        // Only now, so that the next caller finds the lock free, or stands in line with the other waiters.
        queue?.EndIdle(this);
        await release.ConfigureAwait(false);
        ForgetKept();
        _givenBack.SetResult();
    }

    /// <summary>Gives the lease to the next local waiter, or lets it stay for one that may come; then this turn is
    /// over. False when it must go back to the service.</summary>
    private bool TryStay_NeedsLock(TimeSpan now)
    {
        if (_claimedBy is not null || _queue is null || !_stay.MayGoOn(_turn, now) || !_schedule.IsFreshAt(now))
        {
            return false;
        }

        _idleUntil = _stay.IdleUntil(_options.KeepIdle, _schedule.ValidUntil, now);
        var mayKeep = _idleUntil > now;
        var next = _queue.TakeNext(mayKeep);
        if (next is null && !mayKeep)
        {
            return false;
        }

        ClientInstruments.OnHeld(Mode, EndReason.Released, now - _since);
        _turn++;
        if (next is not null)
        {
            next.Grant(BeginTurn_NeedsLock(next.Options, now));
            return true;
        }

        _state = State.Idle;
        WatchNext_NeedsLock();
        return true;
    }

    private void ForgetKept()
    {
        if (_grant.MayKeep)
        {
            _runtime.Keeper.Remove(this);
        }
    }

    private ILockHandle BeginTurn_NeedsLock(AcquireOptions options, TimeSpan now)
    {
        _since = now;
        _options = options;
        _lost = default;
        _schedule.BeginTurn(options, now);
        WatchNext_NeedsLock();
        return NewHandle_NeedsLock();
    }
}
