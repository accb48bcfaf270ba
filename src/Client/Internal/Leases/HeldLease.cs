using System.Runtime.CompilerServices;

namespace LockActors.Client;

/// <summary>A lease that this client holds, renews and releases, and whose loss it signals.</summary>
/// <remarks>The state goes from Held to Lost or Released, and a late reply never reverses that. A plain lease has one
/// holder. With <see cref="LeaseReuse"/> it has several in succession, and may be Idle in between. Each holder has a
/// numbered tenure, and a handle whose tenure has ended can no longer affect the lease.</remarks>
internal sealed partial class HeldLease : IDeadlineOwner
{
    private readonly Lock _gate = new();
    private readonly ClientRuntime _runtime;
    private readonly LockGrant _grant;

    // Null outside a re-entrancy scope: there is only one hold, and the lease id identifies it even if a replacement
    // server gave the request another id.
    private readonly RequestId? _hold;
    private readonly RenewalSchedule _schedule;
    // The end of MinHold. Until then, a release is deferred.
    private readonly TimeSpan _minHoldUntil;
    private readonly TimeSpan _ttl;
    private readonly bool _mayReuse;

    private FencingToken _token;

    // The local queue in which the holder occupies a slot, if any.
    private LocalQueue? _queue;

    // Null for a plain lease. One that may only be handed off gets it when it is released with a local waiter.
    private LeaseReuse? _reuse;

    // The state of the current tenure, or of the next one while the lease is idle.
    private int _tenure;
    private AcquireOptions _options;
    private TimeSpan _since;
    private LossSignal _lost;
    private WeakHandleReference _handle;

    private LeaseTimer _timer;
    private ReleaseInFlight _release;
    private DeadlockDetector? _claimedBy;

    // Why the last renewal failed; null if it succeeded.
    private string? _renewalFailure;
    private State _state;
    private EndReason _reason;

    public HeldLease(
        ClientRuntime runtime, LockGrant grant, RequestId? hold, AcquireOptions options, Admission admission = default)
    {
        _runtime = runtime;
        _grant = grant;
        _token = grant.Token;
        _hold = hold;
        _options = options;
        _schedule = new RenewalSchedule(grant, options, runtime.Timer.Count);
        _since = Now();
        _minHoldUntil = _since.After(options.MinHold);
        _ttl = options.MinHold > options.Ttl || (admission.MayReuse && options.KeepIdle > TimeSpan.Zero)
            ? options.Ttl
            : grant.Ttl;
        _timer = LeaseTimer.None;
        _queue = admission.IsFollower ? null : admission.Queue;
        _mayReuse = admission.MayReuse;
        _reuse = admission.MayReuse && grant.MayKeep ? new LeaseReuse(runtime, this, admission.Queue, _since) : null;
    }

    private enum State
    {
        Held,
        Idle,
        Lost,
        Released,
    }

    int IDeadlineOwner.DeadlinePlace { get; set; }

    /// <summary>Guards the lease's state, and that of its <see cref="LeaseReuse"/>.</summary>
    public Lock Gate => _gate;

    public LockGrant Grant => _grant;

    public RenewalSchedule Schedule => _schedule;

    /// <summary>The number of the current holder, from 0. Each holder's use of the lease is one tenure.</summary>
    public int Tenure => _tenure;

    /// <summary>The options of the current or last holder.</summary>
    public AcquireOptions Options => _options;

    public bool IsIdle => _state == State.Idle;

    public bool IsAlive => _state is State.Held or State.Idle;

    public LockKey Key => _grant.Key;

    public LeaseId Id => _grant.LeaseId;

    /// <summary>The TTL that the next renewal requests.</summary>
    public TimeSpan Ttl
    {
        get
        {
            var now = Now();
            var ttl = _reuse?.KeepsShortTtl(now - _since, now) == true ? _grant.Ttl : _ttl;
            var minHoldLeft = _minHoldUntil - now;
            return minHoldLeft > ttl ? minHoldLeft : ttl;
        }
    }

    public LockMode Mode => _options.Mode;

    /// <summary>The context of the current or last holder's acquire, in which the client makes its own calls.</summary>
    public ICallerContext? Context => _options.Context;

    /// <summary>Whether other handles may use the lease too, so that only its holder's own call may release it.
    /// </summary>
    public bool IsSaved { get; set; }

    public DateTimeOffset WallClock => _runtime.Time.GetUtcNow();

    public FencingToken TokenOf(int tenure) => new(_token.Value + tenure);

    public TimeSpan ValidFor(int tenure)
    {
        lock (_gate)
        {
            var left = _schedule.ValidUntil - Now();
            return IsHeldIn(tenure) && left > TimeSpan.Zero ? left : TimeSpan.Zero;
        }
    }

    public CancellationToken LostToken(int tenure)
    {
        lock (_gate)
        {
            LoseIfOver_NeedsLock(Now());
            if (tenure != _tenure)
            {
                return new CancellationToken(canceled: true);
            }

            // A token that is first read after the release is already cancelled; otherwise its reader could wait
            // forever.
            var isOver = _state == State.Released || (_state == State.Lost && CancelsWhenLost);
            return _lost.Token(isOver);
        }
    }

    /// <summary>Creates the exception for work that was cancelled by the end of a tenure.</summary>
    public LockLostException LossOf(int tenure, Exception? inner)
    {
        lock (_gate)
        {
            LoseIfOver_NeedsLock(Now());
            return tenure == _tenure
                ? new LockLostException(Key, _reason, inner, _renewalFailure)
                : new LockLostException(Key, EndReason.None, inner);
        }
    }

    /// <summary>Starts monitoring the lease, and returns the first holder's handle.</summary>
    public ILockHandle Begin()
    {
        ILockHandle handle;
        lock (_gate)
        {
            ScheduleNext_NeedsLock();
            handle = NewHandle_NeedsLock();
        }

        _reuse?.OnBegun();
        return handle;
    }

    /// <summary>Renews the lease now, at the holder's request.</summary>
    public async ValueTask RenewAsync(int tenure, CancellationToken cancellationToken)
    {
        ThrowIfOver(tenure);
        var reply = await Context.UnlessCallerHasOne()
            .Call(service => service.RenewAsync(Key, Id, Ttl, cancellationToken), _runtime.Service)
            .ConfigureAwait(false);
        _runtime.Instruments.OnRenewal(reply.Outcome);
        Apply(reply);
        ThrowIfOver(tenure);
        if (reply.Outcome == RenewOutcome.Rejected)
        {
            throw new LockRejectedException(Key, reply.Violation!);
        }

        if (reply.Outcome == RenewOutcome.Unavailable)
        {
            throw new LockUnavailableException(Key, reply.Cause?.TrimEnd('.'));
        }
    }

    /// <summary>Ends a tenure: the lease is handed off to the next local waiter, cached, or released to the
    /// service.</summary>
    /// <param name="unused">Whether no work was done under the lock, so that MinHold does not apply.</param>
    /// <param name="verifies">Whether to first check a shared store, where another process may have ended the
    /// lease.</param>
    /// <returns>Whether the lock was still held.</returns>
    public ValueTask<bool> ReleaseAsync(
        int tenure, CancellationToken cancellationToken, bool unused = false, bool verifies = false)
    {
        var release = BeginRelease(tenure, unused, verifies, out var isSent, cancellationToken);
        if (!isSent)
        {
            return release;
        }

        var finished = FinishReleaseAsync(release);
        return cancellationToken.CanBeCanceled ? new(finished.AsTask().WaitAsync(cancellationToken)) : finished;
    }

    /// <summary>Ends a tenure, and waits for at most <see cref="LockClientOptions.CleanupTimeout"/> until the lock is
    /// free.</summary>
    public ValueTask DisposeAsync(int tenure, bool unused = false)
    {
        var release = BeginRelease(tenure, unused, verifies: false, out var isSent, CancellationToken.None);
        return release.IsCompletedSuccessfully && !isSent ? default : FinishDisposeAsync(release, isSent);
    }

    /// <param name="isSent">Whether the result is a release that this call has sent. The caller must report its end
    /// with <see cref="OnReleaseEnded"/>.</param>
    private ValueTask<bool> BeginRelease(
        int tenure, bool unused, bool verifies, out bool isSent, CancellationToken cancellationToken)
    {
        TimeSpan now;
        LocalQueue? queue;
        bool needsAnswer;
        isSent = false;
        lock (_gate)
        {
            if (tenure != _tenure || _state is State.Released or State.Idle)
            {
                return tenure == _tenure ? _release.JoinAsync(cancellationToken) : new(false);
            }

            now = Now();
            LoseIfOver_NeedsLock(now);
            _reuse ??= _mayReuse && _queue?.Count > 0 ? new LeaseReuse(_runtime, this, _queue, _since) : null;
            if (_state == State.Held && _claimedBy is null && _reuse?.TryPassOn_NeedsLock(now) == true)
            {
                return new(true);
            }

            _claimedBy?.OnReleased();
            needsAnswer = _state == State.Held;
            var needsRelease = End_NeedsLock(now);
            queue = _queue;
            _queue = null;
            if (!needsRelease)
            {
                return new(false);
            }

            _release.IsInFlight = needsAnswer;
        }

        var hold = new LeaseHold(_grant, _hold, Context?.ForCurrentCaller()) { IsSaved = IsSaved };
        ValueTask<bool> release;
        if (now < _minHoldUntil && !unused)
        {
            release = ReleaseLateAsync(hold, needsAnswer);
        }
        else if (verifies && needsAnswer)
        {
            release = LeaseRelease.VerifyAndSendAsync(_runtime, hold);
        }
        else
        {
            release = LeaseRelease.SendAsync(_runtime, hold);
        }

        // Only after the release is sent, so that the next local waiter finds the lock free or queues behind the other
        // waiters.
        queue?.FreeSlot();
        if (!needsAnswer)
        {
            BackgroundWork.Watch(release.AsTask(), _runtime.Log.BackgroundWorkFailed);
            return new(false);
        }

        isSent = true;
        return release;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<bool> FinishReleaseAsync(ValueTask<bool> release)
    {
        try
        {
            return await release.ConfigureAwait(false);
        }
        finally
        {
            OnReleaseEnded();
        }
    }

    // Not pooled, because callers may block on the result.
    private async ValueTask FinishDisposeAsync(ValueTask<bool> release, bool isSent)
    {
        try
        {
            await release.ConfigureAwait(false);
        }
        catch (Exception)
        {
            // Disposing never throws: the lease expires.
        }

        if (isSent)
        {
            OnReleaseEnded();
        }
    }

    private void OnReleaseEnded()
    {
        lock (_gate)
        {
            _release.Finish();
        }
    }

    private void ThrowIfOver(int tenure)
    {
        lock (_gate)
        {
            LoseIfOver_NeedsLock(Now());
            if (!IsHeldIn(tenure))
            {
                throw tenure == _tenure && _state == State.Lost
                    ? new LockLostException(Key, _reason, inner: null, _renewalFailure)
                    : new LockLostException(Key, EndReason.Released);
            }
        }
    }

    private TimeSpan Now() => _runtime.Time.Monotonic();

    private bool CancelsWhenLost => _options.LossPolicy == LossPolicy.Cancel;

    private LockHandle NewHandle_NeedsLock() => _handle.Set(new LockHandle(this, _tenure));
}
