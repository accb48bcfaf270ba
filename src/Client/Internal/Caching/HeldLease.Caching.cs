namespace LockActors.Client;

/// <summary>Lease caching: the lease stays in this client after its last holder is done, so that the next caller gets
/// it without a round trip, unless another client has recalled it.</summary>
internal sealed partial class HeldLease
{
    private TimeSpan _idleUntil;

    /// <summary>Completes when an idle lease has been released to the service.</summary>
    private TaskCompletionSource? _idleReleased;

    /// <summary>Whether the lease is cacheable and has a holder here, so that a request to the service would recall
    /// it.</summary>
    public bool IsHeldAndCacheable => _state == State.Held && _grant.MayKeep;

    public bool IsIdle => _state == State.Idle;

    private bool IsAlive => _state is State.Held or State.Idle;

    /// <summary>Starts a new tenure on an idle lease if it is still safely valid. The clock is read under the lease's
    /// lock, because the process may have been paused past a deadline.</summary>
    /// <returns>Null if the caller must ask the service; the lease is then being released.</returns>
    public ILockHandle? TryReuseIdle(AcquireOptions options)
    {
        lock (_gate)
        {
            var now = Now();
            if (_state == State.Idle && _schedule.IsFreshAt(now) && !_runtime.IsClosed
                && (_reuse.MayCache || now < _idleUntil))
            {
                ClientInstruments.OnReused();
                _state = State.Held;
                return BeginTenure_NeedsLock(options, now);
            }
        }

        ReleaseIdle();
        return null;
    }

    /// <summary>Stops caching the lease: another client wants it, the service no longer allows caching, or this client
    /// is closing.</summary>
    /// <returns>Completes when an idle lease has been released.</returns>
    public ValueTask RecallAsync()
    {
        lock (_gate)
        {
            if (!_reuse.MayCache || !IsAlive)
            {
                return new(_idleReleased?.Task ?? Task.CompletedTask);
            }

            _reuse.Recall(_tenure, _queue?.Count ?? 0, Now());
        }

        return ReleaseIdleAsync();
    }

    private void ReleaseIdle() => BackgroundWork.Watch(ReleaseIdleAsync().AsTask(), _runtime.Log.BackgroundWorkFailed);

    /// <summary>Releases the lease to the service if it is idle.</summary>
    private async ValueTask ReleaseIdleAsync()
    {
        LocalQueue? queue;
        lock (_gate)
        {
            if (_state != State.Idle)
            {
                return;
            }

            _state = State.Released;
            _idleReleased = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _timer.Stop(this, _runtime.Timer);
            queue = _queue;
            _queue = null;
        }

        var release = LeaseRelease.SendAsync(_runtime, new LeaseHold(_grant, _hold, Context));

        // Only after the release is sent, so that the next caller finds the lock free or queues behind the other
        // waiters.
        queue?.EndIdle(this);
        await release.ConfigureAwait(false);
        RemoveFromCache();
        _idleReleased.SetResult();
    }

    /// <summary>Ends the current tenure by handing the lease off to the next local waiter, or by caching it. Returns
    /// false if the lease must be released to the service instead.</summary>
    private bool TryReuse_NeedsLock(TimeSpan now)
    {
        if (_claimedBy is not null || _queue is null || !_reuse.MayReuse(_tenure, now) || !_schedule.IsFreshAt(now))
        {
            return false;
        }

        _idleUntil = _reuse.IdleUntil(_options.KeepIdle, _schedule.ValidUntil, now);
        var mayCache = _idleUntil > now;
        var next = _queue.TakeNext(mayCache);
        if (next is null && !mayCache)
        {
            return false;
        }

        ClientInstruments.OnHeld(Mode, EndReason.Released, now - _since);
        _tenure++;
        if (next is not null)
        {
            next.Grant(BeginTenure_NeedsLock(next.Options, now));
            return true;
        }

        _state = State.Idle;
        ScheduleNext_NeedsLock();
        return true;
    }

    private void RemoveFromCache()
    {
        if (_grant.MayKeep)
        {
            _runtime.Cache.Remove(this);
        }
    }

    private ILockHandle BeginTenure_NeedsLock(AcquireOptions options, TimeSpan now)
    {
        _since = now;
        _options = options;
        _lost = default;
        _schedule.BeginTenure(options, now);
        ScheduleNext_NeedsLock();
        return NewHandle_NeedsLock();
    }
}
