using System.Runtime.CompilerServices;
using LockActors.Contracts;
using LockActors.Monitoring;

namespace LockActors.Client.Orleans;

/// <summary>An acquire over Orleans. No grain call stays open while the request is queued: each attempt makes one call,
/// then waits for a pushed grant until the next poll is due.</summary>
/// <remarks>It long-polls instead while pushes may be lost: on a silo that is shutting down, and beside a silent silo
/// or gateway.</remarks>
internal sealed class OrleansAcquire : PendingAcquire, IDeadlineOwner
{
    private const int MaxOffers = 5;

    /// <summary>A call to a crashed silo is never answered, and Orleans only times it out after 30 s. A waiting request
    /// is repeated sooner, which is safe because its calls return within <see cref="LongestPoll"/>.</summary>
    private static readonly TimeSpan LongestCall = TimeSpan.FromSeconds(5);

    /// <summary>A try-acquire is not repeated, and its call waits for the lease store. It gets as long as over HTTP.
    /// </summary>
    private static readonly TimeSpan LongestTry = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan LongestPoll = TimeSpan.FromSeconds(1);

    /// <summary>A wait this short does not affect the order of the waiters.</summary>
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);

    /// <summary>A caller that polls by itself makes its last attempt within this time of its timeout.</summary>
    private static readonly TimeSpan LastAttempt = TimeSpan.FromMilliseconds(250);

    private readonly OrleansTransport _transport;
    private readonly TimeSpan _madeAt;
    private readonly bool _mayBeRecalled;
    private readonly AcquireCall _call;

    // Created lazily, because most requests are granted at once.
    private Lock? _gate;
    private TaskCompletionSource? _signal;
    private bool _signalled;
    private bool _listens;
    private bool _answered;
    private bool _wasEverUnanswered;
    private bool _wasQueued;
    private long _offeredAt;
    private TimeSpan _roundTrip;

    /// <summary>When the router last sent an unanswered call on a detour.</summary>
    private TimeSpan? _resentAt;

    /// <summary>The failure of the lease store that the grain reported last, and has counted itself.</summary>
    private string? _storeFailure;

    private CancellationTokenRegistration _cancelled;
    private RepeatedCalls? _repeated;
    private bool _isOver;

    /// <summary>The lease that the caller got.</summary>
    private Guid _returnedLease;

    public OrleansAcquire(
        OrleansLockService service, OrleansTransport transport, LockKey key, LockRequest request, TimeProvider time)
        : base(service, key, request, time)
    {
        _transport = transport;
        _madeAt = time.Monotonic();
        var askedAt = time.UnixMicroseconds() - (long)request.WaitedFor.TotalMicroseconds;
        _call = new AcquireCall
        {
            RequestId = request.Id.Value,
            Holder = request.Holder.IsNone ? null : request.Holder.Value,
            Scope = request.ReentrancyScope.ToBits(),
            ReentrantOwner = request.ReentrancyScope.ToOwner(),
            ApiKeyName = request.ApiKeyName,
            TraceId = SampledTraceId.CurrentId,
            Mode = request.Mode,
            Limit = request.Limit,
            AllowMixedLimits = request.AllowMixedLimits,
            Raises = request.Raises.ToBits(),
            Permits = request.Permits,
            Ttl = request.Ttl,
            Wait = request.Wait,
            WaitedFor = request.WaitedFor,
            WaitedLocally = request.WaitedLocally,
            CallerSilo = request.IsInProcess ? service.OwnSilo : null,
            TokenBlock = request.TokenBlock,
            MayKeep = request is { MayKeep: true, Keeper: not null },
            IsExtra = request.IsExtra,
            Ask = Random.Shared.NextInt64(1, long.MaxValue),
            AskedAt = IsProxy ? 0 : askedAt,
            ProxyAskedAt = IsProxy ? askedAt : 0,
        };
        if (request is { MayKeep: true, Keeper: { } cache })
        {
            transport.Grants.Subscribe(cache);
            _mayBeRecalled = true;
        }
    }

    /// <summary>The first pushed grant. One that a second activation pushes expires unconfirmed.</summary>
    private GrantNotice? Notice { get; set; }

    public Guid RequestId => _call.RequestId;

    int IDeadlineOwner.DeadlinePlace { get; set; }

    /// <summary>An attempt waits for a pushed grant until the next poll, which also serves as the request's
    /// heartbeat.</summary>
    protected override TimeSpan MaxAttemptTime => _transport.Options.PollInterval;

    protected override RetryBackoff Pauses => base.Pauses with { Shortest = _transport.Options.RetryInterval };

    /// <summary>An unreachable grain may be reactivated elsewhere, so it is retried. If the grain itself reports that
    /// the lease store is unavailable, it is retried only for a caller that does not poll by itself.</summary>
    protected override bool MayTryAgain => !_answered || !Request.OutlivesCall;

    protected override bool IsShutDown => _transport.Lifetime is { IsShutDown: true };

    /// <summary>A request that was queued by its first call has yet to register the observer.</summary>
    protected override bool PollsAtOnce => !_listens;

    /// <summary>Whether the request may have left a lease or a hold behind. A call without an answer may be granted at
    /// any time, even after a later call was turned away. The write of a re-entry may have succeeded although it has
    /// failed. So may that of a shared holder, or of a silent grain whose call was resent. Those are undone only for a
    /// lock client, which never repeats its request.</summary>
    protected override bool MayHaveLeftSomething => _wasEverUnanswered || Request.IsReentrant
        || (Request is { Raises.IsNone: true, IsInProcess: true }
            && (Request.Mode != LockMode.Exclusive || _resentAt is not null));

    protected override TimeSpan RoundTrip => _roundTrip;

    /// <summary>Whether a call stays open for the grant. The grain confirms such a grant at once, so this does not suit
    /// a request whose caller may leave without cancelling it.</summary>
    private bool LongPolls => _transport.MayMissPushes && !Request.OutlivesCall;

    /// <summary>Whether the caller may rely on a poll or a renewal to confirm its grant. A lock client never does. See
    /// <see cref="LockRequest.IsProxied"/>.</summary>
    private bool IsProxy => Request is { OutlivesCall: true }
        or { NeedsConfirm: true, IsInProcess: false, Raises.IsNone: true };

    /// <summary>Receives a pushed grant.</summary>
    public void Grant(GrantNotice notice)
    {
        lock (_gate!)
        {
            Notice ??= notice;
        }

        Signal();
    }

    /// <summary>Wakes the request because it was granted, its next poll is due, or its caller cancelled.</summary>
    public void Signal()
    {
        lock (_gate!)
        {
            _signalled = true;
            _signal?.TrySetResult();
        }
    }

    /// <summary>Receives a call that was repeated elsewhere, and may still be granted.</summary>
    public void OnRetriedElsewhere(Task<AcquireResult> late)
    {
        _resentAt = Time.Monotonic();
        LazyInitializer.EnsureInitialized(ref _repeated, () => new(_transport, Key)).Add(_call, late);
        UndoRepeatedCallsIfOver();
    }

    protected override ValueTask<AcquireReply> AttemptAsync(
        AcquireAttemptTiming times, CancellationToken cancellationToken) =>
        Request.Raises.IsNone ? AskAsync(times, cancellationToken) : UpgradeAsync(times, cancellationToken);

    protected override ValueTask<RenewReply> ConfirmOnceAsync(LockGrant grant)
    {
        var namesHold = Request.IsReentrant && (grant.NeedsProxyConfirm || !IsProxy);
        return ((OrleansLockService)Service)
            .ConfirmAsync(Key, grant.LeaseId, namesHold ? Request.Id : null, CancellationToken.None);
    }

    /// <summary>Makes one attempt to upgrade a lock. A provisional grant of an upgrade is only an offer, which the next
    /// call takes.</summary>
    private async ValueTask<AcquireReply> UpgradeAsync(AcquireAttemptTiming times, CancellationToken cancellationToken)
    {
        var reply = await AskAsync(times, cancellationToken).ConfigureAwait(false);
        for (var offers = 1; reply.Grant is { Confirmed: false }; offers++)
        {
            Notice = null;
            if (offers > MaxOffers)
            {
                return new(LockOutcome.Unavailable, Cause: "the calls of its upgrade keep arriving too late");
            }

            var sent = Time.Monotonic();
            var waitedFor = AcquireSchedule.WaitedFor(Request, sent - _madeAt);
            var call = _call with { OfferedAt = _offeredAt, WaitedFor = waitedFor, Hold = LongestPoll };
            reply = await CallGrainAsync(call, sent, cancellationToken).ConfigureAwait(false);
        }

        return reply;
    }

    /// <summary>A call without an observer is cheaper, and most locks are free. So the first call includes the observer
    /// only if the key was recently contended or the lease may be cached.</summary>
    private ValueTask<AcquireReply> AskAsync(AcquireAttemptTiming times, CancellationToken cancellationToken)
    {
        _transport.ThrowIfClosed();
        var sent = Time.Monotonic();
        var waits = _call.Wait > TimeSpan.Zero && times.Hold > TimeSpan.Zero;
        if (!_listens && !(waits && (_wasQueued || _mayBeRecalled || _transport.Hints.IsLikely(Key, sent))))
        {
            var call = times.WaitedFor - _call.WaitedFor < Moment ? _call : _call with { WaitedFor = times.WaitedFor };
            return CallGrainAsync(call, sent, cancellationToken);
        }

        Listen(cancellationToken);
        return Notice is null
            ? CallAndListenAsync(times.WaitedFor, sent + times.Hold, cancellationToken)
            : new(Pushed());
    }

    protected override Task PauseAsync(TimeSpan pause, CancellationToken cancellationToken) => _listens
        ? SignalledAsync(Time.Monotonic() + pause, cancellationToken)
        : base.PauseAsync(pause, cancellationToken);

    /// <summary>The request keeps its position, but must not delay waiters that are still connected.</summary>
    protected override void Detach() => BackgroundWork.Run(
        () => _transport.SendAsync(Key, DetachAsync).AsTask(), static _ => { });

    protected override void OnFailed(in AcquireReply reply)
    {
        var waited = Request.WaitedFor + (Time.Monotonic() - _madeAt);
        var isRepeated = Request.OutlivesCall && waited < Request.Wait - LastAttempt;
        var isCountedBySilo = reply is { IsOverloaded: false, Cause: { } cause } && cause == _storeFailure;
        if (!isRepeated && !isCountedBySilo && (!Request.OutlivesCall || _transport.Failures.TryAdd(Request.Id)))
        {
            ((ILocalWaitRecorder)Service).Record(
                new(Key, Request.Holder, Request.Mode, LockEventKind.Unknown, Request.WaitedLocally + waited)
                {
                    Failure = reply.IsOverloaded ? FailureKind.Overloaded : FailureKind.SiloUnavailable,
                });
        }
    }

    protected override void End(LockGrant? returned)
    {
        _returnedLease = returned?.LeaseId.ToBits() ?? default;

        // A caller that polls by itself may make the request again, unless it has its grant.
        Interlocked.Exchange(ref _isOver, !Request.OutlivesCall || returned is not null);
        UndoRepeatedCallsIfOver();

        // A silo that resumes gets this along with the late calls, whose answers may never arrive.
        _ = _repeated?.DetachAsync(_call).Observed();
        if (_listens)
        {
            _transport.Grants.Remove(this);
            _cancelled.Dispose();
        }
    }

    private async ValueTask<bool> DetachAsync(ILockGrain grain)
    {
        await grain.DetachAsync(_call.RequestId, _call.Ask).ConfigureAwait(false);
        return true;
    }

    /// <summary>An upgrade keeps the lease id of its reader, which must stay in any case.</summary>
    private void UndoRepeatedCallsIfOver()
    {
        if (Volatile.Read(ref _isOver))
        {
            _repeated?.OnRequestEnded(_returnedLease, _call.Raises);
        }
    }

    /// <summary>Registers for pushed grants. Call it before sending the observer, because the grant can arrive before
    /// the reply.</summary>
    private void Listen(CancellationToken cancellationToken)
    {
        if (!_listens)
        {
            _listens = true;
            _gate = new Lock();
            _transport.Grants.Add(this);
            _cancelled = cancellationToken.UnsafeRegister(
                static state => ((OrleansAcquire)state!).Signal(), this);
        }
    }

    private async ValueTask<AcquireReply> CallAndListenAsync(
        TimeSpan waitedFor, TimeSpan until, CancellationToken cancellationToken)
    {
        var observer = await _transport.GetObserverAsync().ConfigureAwait(false);
        var sent = Time.Monotonic();
        var longPoll = LongPolls ? Math.Clamp((until - sent).Ticks, 0, LongestPoll.Ticks) : 0;
        var call = _call with { Observer = observer, WaitedFor = waitedFor, Hold = new TimeSpan(longPoll) };
        var asking = CallGrainAsync(call, sent, cancellationToken).AsTask();
        if (await IsPushedBeforeAsync(asking).ConfigureAwait(false))
        {
            BackgroundWork.Run(() => ReturnSecondGrantAsync(asking, Notice!.LeaseId), static _ => { });
            return Pushed();
        }

        var reply = await asking.ConfigureAwait(false);
        if (reply.Outcome != LockOutcome.Queued)
        {
            return reply;
        }

        if (Notice is null && !LongPolls && Time.Monotonic() < until)
        {
            await SignalledAsync(until, cancellationToken).ConfigureAwait(false);
        }

        if (Notice is not null)
        {
            return Pushed();
        }

        // If the shutdown began during this attempt, its grant may already have been pushed in vain.
        return LongPolls && longPoll == 0 && Time.Monotonic() < until
            ? await CallAndListenAsync(waitedFor, until, cancellationToken).ConfigureAwait(false)
            : reply;
    }

    /// <summary>Whether the grant is pushed before the poll returns. A poll can hang for longer than the grant is
    /// valid.</summary>
    private async ValueTask<bool> IsPushedBeforeAsync(Task asking)
    {
        while (!asking.IsCompleted && Notice is null)
        {
            _transport.ThrowIfClosed();
            await Task.WhenAny(asking, NextAsync()).ConfigureAwait(false);
        }

        return !asking.IsCompleted;
    }

    /// <summary>A poll that is in flight while its grain migrates may arrive after the pushed lease was released and
    /// forgotten. It is then granted a second lease, which would block the key until its TTL ends.</summary>
    private async Task ReturnSecondGrantAsync(Task<AcquireReply> asking, Guid pushed)
    {
        if (await asking.ConfigureAwait(false) is { Grant: { } second } && second.LeaseId.ToBits() != pushed)
        {
            await ReleaseAsync(second.LeaseId.ToBits()).ConfigureAwait(false);
        }
    }

    /// <summary>Releases the grant that a call may still get after its cancellation. The cancellation may reach a
    /// standby before the grain runs the call.</summary>
    private async Task ReturnCancelledGrantAsync(Task<AcquireResult> answer)
    {
        if (await answer.ConfigureAwait(false) is { Grant: { Confirmed: true } grant })
        {
            await ReleaseAsync(grant.LeaseId).ConfigureAwait(false);
        }
    }

    private async Task ReleaseAsync(Guid lease) =>
        await _transport.SendAsync(Key, grain => grain.ReleaseAsync(lease, _call.RequestId)).ConfigureAwait(false);

    /// <summary>A pushed grant's validity counts from the last call that its grain received, because the grant came
    /// after that call. It must not count from the last call that was answered, which a newer activation may have
    /// done.</summary>
    private AcquireReply Pushed() =>
        new(LockOutcome.Granted, Receive(Notice!, _madeAt + Notice!.WaitedFor - Request.WaitedFor));

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<AcquireReply> CallGrainAsync(
        AcquireCall call, TimeSpan sent, CancellationToken cancellationToken)
    {
        if (_mayBeRecalled && call.Observer is null)
        {
            call = call with { Observer = await _transport.GetObserverAsync().ConfigureAwait(false) };
        }

        var gate = _wasQueued || _transport.Hints.IsLikely(Key, sent)
            ? _transport.QueuedAcquires
            : _transport.NewAcquires;
        var entering = gate.EnterAsync(AcquireGate.PatienceOf(Request, call.WaitedFor), cancellationToken);
        var hasWaited = !entering.IsCompleted;
        var slot = await entering.ConfigureAwait(false);
        if (slot is null || (hasWaited && Notice is not null))
        {
            // A waiter keeps its position for a while without this poll, and needs none once it has its grant.
            slot?.End(LimitedCallOutcome.Unanswered);
            _transport.ThrowIfClosed();
            return _wasQueued ? new(LockOutcome.Queued) : AcquireGate.Overloaded;
        }

        if (hasWaited)
        {
            sent = Time.Monotonic();
            call = call with { WaitedFor = AcquireSchedule.WaitedFor(Request, sent - _madeAt) };
        }

        if (_roundTrip > TimeSpan.Zero)
        {
            call = call with { RoundTrip = _roundTrip };
        }

        AcquireResult? result = null;
        string? cause;
        var asking = LockCall.Of(
            static (grain, it) => grain.AcquireAsync(it.owner.MarkIfResent(it.call, it.sent)),
            (call, sent, owner: this));
        var answer = _transport.CallAsync(
            asking with
            {
                AvoidsShedding = false,
                OnRetriedElsewhere = static (it, late) => it.owner.OnRetriedElsewhere(late),
            },
            Key,
            cancellationToken,
            call.Wait > TimeSpan.Zero ? LongestCall : LongestTry);
        try
        {
            (result, cause) = await answer;
        }
        catch (OperationCanceledException) when (!Request.OutlivesCall && Request.Raises.IsNone)
        {
            _ = ReturnCancelledGrantAsync(answer.Abandonable!).Observed();
            throw;
        }
        finally
        {
            slot.Value.End(result?.Outcome switch
            {
                null or LockOutcome.Unavailable => LimitedCallOutcome.Unanswered,
                LockOutcome.Granted when call.Hold <= TimeSpan.Zero => LimitedCallOutcome.Answered,
                _ => LimitedCallOutcome.MayHaveWaited,
            });
        }

        _answered = result is not null;
        if (result is null)
        {
            _wasEverUnanswered = true;
            return new AcquireReply(LockOutcome.Unavailable, Cause: cause);
        }

        var heldOpen = result.Outcome == LockOutcome.Queued ? call.Hold : TimeSpan.Zero;
        NoteRoundTrip(Time.Monotonic() - sent - ResentAfter(sent) - heldOpen);
        _storeFailure = result.Field is null ? result.Message : null;
        if (result.Outcome == LockOutcome.Queued)
        {
            _wasQueued = true;
            _transport.Hints.Note(Key, sent);
        }

        var violation = FailureDetails.ViolationOf(result.Field, result.Message, result.Details);
        return result.IsGranted
            ? new AcquireReply(LockOutcome.Granted, Receive(result.Grant, sent))
            : new AcquireReply(
                result.Outcome, null, result.Position, result.Reason, violation,
                violation is null ? result.Message : null)
            {
                IsOverloaded = result.Details is { IsOverloaded: true },
                AwaitsStore = result.Details is { AwaitsStore: true },
            };
    }

    /// <inheritdoc cref="AcquireCall.ResentAfter"/>
    private TimeSpan ResentAfter(TimeSpan sent) => _resentAt is { } at && at > sent ? at - sent : TimeSpan.Zero;

    private AcquireCall MarkIfResent(AcquireCall call, TimeSpan sent) =>
        ResentAfter(sent) is { Ticks: > 0 } after ? call with { ResentAfter = after } : call;

    /// <summary>Keeps the duration of an answered call. It is never zero, which a grain reads as unknown.</summary>
    private void NoteRoundTrip(TimeSpan duration) => _roundTrip = duration > Moment ? duration : Moment;

    private LockGrant Receive(GrantNotice notice, TimeSpan countedFrom)
    {
        _offeredAt = notice.OfferedAt;
        return new()
        {
            Key = Key,
            LeaseId = LeaseId.FromBits(notice.LeaseId),
            Token = new FencingToken(notice.Token),
            TokenBlock = notice.TokenBlock,
            Ttl = notice.Ttl,
            ValidFor = notice.ValidFor,
            CountedFrom = countedFrom,
            Confirmed = notice.Confirmed,

            // The confirmation of a lock client does not name its hold.
            NeedsProxyConfirm = IsProxy ? notice.NeedsProxyConfirm : Request.IsReentrant && !notice.Confirmed,
            MayKeep = notice.MayKeep,
        };
    }

    /// <summary>Waits for a signal or a deadline.</summary>
    private async Task SignalledAsync(TimeSpan until, CancellationToken cancellationToken)
    {
        _transport.Polls.Set(this, until);
        await NextAsync().ConfigureAwait(false);
        _transport.Polls.Remove(this);
        lock (_gate!)
        {
            _signalled = false;
            _signal = null;
        }

        if (!Request.AnswersWhenCancelled)
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        _transport.ThrowIfClosed();
    }

    /// <summary>Waits for the next signal, or returns at once if one arrived since the last wait.</summary>
    private Task NextAsync()
    {
        lock (_gate!)
        {
            if (_signalled)
            {
                _signalled = false;
                _signal = null;
                return Task.CompletedTask;
            }

            _signal = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _signal.Task;
        }
    }
}
