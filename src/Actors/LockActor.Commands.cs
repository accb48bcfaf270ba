using System.Runtime.CompilerServices;
using LockActors.Engine;
using LockActors.Monitoring;

namespace LockActors.Actors;

/// <summary>The calls that change the lock: acquire, confirm, renew, release, cancel and revoke.</summary>
public sealed partial class LockActor
{
    /// <summary>Acquires the lock, waiting as long as the request allows.</summary>
    /// <param name="request">The request, which must be within the limits.</param>
    /// <param name="cancellationToken">Abandons this call, as a broken connection would. The request keeps its queue
    /// position for a while; use <see cref="CancelAsync"/> to withdraw it.</param>
    public ValueTask<AcquireReply> AcquireAsync(LockRequest request, CancellationToken cancellationToken = default) =>
        AcquireAsync(request, null, cancellationToken);

    /// <inheritdoc cref="AcquireAsync(LockRequest, CancellationToken)"/>
    /// <param name="owner">Retries a request that has no final outcome after this attempt. If it is null, the caller
    /// retries.</param>
    internal ValueTask<AcquireReply> AcquireAsync(
        LockRequest request, IAcquireRetrier? owner, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.TraceId is null && SampledTraceId.CurrentId is { } trace)
        {
            request = request with { TraceId = trace };
        }

        return ActorInstruments.IsTraced && request.WaitedFor <= Untraced.After
            ? TraceAsync(request, owner, cancellationToken)
            : AcquireCoreAsync(request, owner, null, cancellationToken);
    }

    private ValueTask<AcquireReply> TraceAsync(
        LockRequest request, IAcquireRetrier? owner, CancellationToken cancellationToken) =>
        ActorInstruments.TraceAsync(
            Key, request.Mode, () => AcquireCoreAsync(request, owner, null, cancellationToken));

    /// <param name="slot">The slot that the request has waited for, which this call takes over.</param>
    private ValueTask<AcquireReply> AcquireCoreAsync(
        LockRequest request, IAcquireRetrier? owner, AcquireGate.Slot? slot, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            slot?.End(LimitedCallOutcome.Unanswered);
            return ValueTask.FromCanceled<AcquireReply>(cancellationToken);
        }

        if (MayHaveBeenRerouted(request))
        {
            request = request with { MayBeRerouted = true };
        }

        LockActor? successor;
        PendingCall<AcquireReply>? open = null;
        CallId call = default;
        Answer answer = default;
        var isCountedTry = request is { Wait.Ticks: <= 0, IsServedElsewhere: false };
        bool isAdmitted;
        lock (_turn)
        {
            successor = Successor_NeedsTurn();
            isAdmitted = successor is null && TryAdmit_NeedsTurn(slot);
            if (isAdmitted)
            {
                open = Call_NeedsTurn(
                    static (machine, call, it, now) => machine.Acquire(call, it.request, it.Lease, now),
                    (request, Lease: LeaseId.New()),
                    isCountedTry ? (ReplyConverter<AcquireReply>)ReadTry : ReadAcquire,
                    out answer);
                call = new CallId(_lastCall);
            }
        }

        if (successor is not null)
        {
            return successor.AcquireCoreAsync(request, owner, slot, cancellationToken);
        }

        if (!isAdmitted)
        {
            return WaitForSlotAsync(request, owner, cancellationToken);
        }

        if (open is not null)
        {
            return owner is null && !cancellationToken.CanBeCanceled
                ? new(open.Task)
                : WaitForGrantAsync(open, call, request, owner, cancellationToken);
        }

        var reply = ReadAcquire(answer, this);
        if (isCountedTry)
        {
            _table.Outcomes.RecordTry(Key, reply);
        }

        return owner is not null && PendingAcquire.IsTransientRejection(request, reply)
            ? owner.ResumeAsync(Key, request, _table.Time.Monotonic(), Task.FromResult(reply), cancellationToken)
            : new(reply);
    }

    /// <summary>Whether a standby may have served a request or its scope, although the call is not known to be late.
    /// </summary>
    private bool MayHaveBeenRerouted(LockRequest request) =>
        (_table.HasStoreFailed && !request.ReentrancyScope.IsNone)
        || (request.NeedsConfirm
            && _table.MayHaveMissedCallsSince(_table.Time.Monotonic() - _table.Limits.LivenessWindow));

    private static AcquireReply ReadAcquire(in Answer answer, LockActor actor)
    {
        var reply = actor.MarkIfStoreIsFailing(actor.Explain(Replies.ToAcquire(answer, actor.Key), answer.Request));
        if (reply.Violation is { MayPass: false })
        {
            actor._table.Outcomes.Record(actor.Key, FailureKind.Rejected);
        }

        return reply;
    }

    /// <summary>A try-acquire is answered as queued if a later call of the same request has replaced its call. Its
    /// caller would cancel a queued request, and with it the grant of the other call.</summary>
    private static AcquireReply ReadTry(in Answer answer, LockActor actor)
    {
        var reply = ReadAcquire(answer, actor);
        actor._table.Outcomes.RecordTry(actor.Key, reply);
        return reply.Outcome == LockOutcome.Queued ? reply with { Outcome = LockOutcome.Busy } : reply;
    }

    private async ValueTask<AcquireReply> WaitForSlotAsync(
        LockRequest request, IAcquireRetrier? owner, CancellationToken cancellationToken)
    {
        var start = _table.Time.Monotonic();
        AcquireGate.Slot? slot = null;
        try
        {
            slot = await _table.Gate!.EnterAsync(AcquireGate.PatienceOf(request, request.WaitedFor), cancellationToken)
                .ConfigureAwait(false);
        }
        finally
        {
            if (slot is null || cancellationToken.IsCancellationRequested)
            {
                ReportIdle();
            }
        }

        if (slot is null)
        {
            return AcquireGate.Overloaded;
        }

        var waited = _table.Time.Monotonic() - start;
        var later = request with
        {
            WaitedFor = AcquireSchedule.WaitedFor(request, waited),
            Hold = request.Hold < waited ? TimeSpan.Zero : request.Hold - waited,
        };
        return await AcquireCoreAsync(later, owner, slot, cancellationToken).ConfigureAwait(false);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<AcquireReply> WaitForGrantAsync(
        PendingCall<AcquireReply> open,
        CallId call,
        LockRequest request,
        IAcquireRetrier? owner,
        CancellationToken cancellationToken)
    {
        var start = _table.Time.Monotonic();
        Task<AcquireReply> first;
        try
        {
            using var cancelled = open.CancelWith(cancellationToken);
            if (request.AnswersWhenCancelled)
            {
                await ((Task)open.Task).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (cancellationToken.IsCancellationRequested)
                {
                    DetachCall(call, request.Id);
                    return new AcquireReply(LockOutcome.Queued);
                }
            }

            var reply = await open.Task.ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            if (owner is null || PendingAcquire.IsFinal(request, reply, _table.Time.Monotonic()))
            {
                return reply;
            }

            first = Task.FromResult(reply);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The grant may have raced with the cancellation. Either way, no caller may rely on it.
            DetachCall(call, request.Id);
            if (owner is null)
            {
                throw new OperationCanceledException(cancellationToken);
            }

            // The owner sees the token first, and never awaits this task. A faulted one would count as unobserved.
            first = Task.FromCanceled<AcquireReply>(cancellationToken);
        }

        return await owner.ResumeAsync(Key, request, start, first, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Gets the latest caller of a waiting request, or null.</summary>
    internal object? CallerOf(RequestId request)
    {
        lock (_turn)
        {
            return _machine.CallerOf(request);
        }
    }

    /// <summary>Reports that the client of a waiting request has disconnected. It applies to requests that poll instead
    /// of keeping a call open.</summary>
    /// <param name="request">The request.</param>
    public void Detach(RequestId request) => DetachCall(default, request);

    /// <inheritdoc cref="LockMachine.DetachServed"/>
    internal void DetachServed(RequestId request) => DetachCall(default, request, isServedElsewhere: true);

    /// <summary>Reports that the caller of an open call has disconnected. An actor with open calls is never evicted, so
    /// an evicted actor can ignore this.</summary>
    private void DetachCall(CallId call, RequestId request, bool isServedElsewhere = false)
    {
        lock (_turn)
        {
            if (!_retired)
            {
                Run_NeedsTurn(
                    static (machine, it, now) => it.isServedElsewhere
                        ? machine.DetachServed(it.request, now)
                        : machine.Detach(it.call, it.request, now),
                    (call, request, isServedElsewhere));
            }
        }
    }

    /// <summary>Confirms that a pushed grant has reached its client, so that the lease lasts for its full
    /// TTL.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    public ValueTask<RenewReply> ConfirmAsync(LeaseId lease, CancellationToken cancellationToken = default) =>
        ConfirmAsync(lease, new Confirmation(Hold: null), cancellationToken);

    /// <summary>Confirms one grant of a lease.</summary>
    internal ValueTask<RenewReply> ConfirmAsync(
        LeaseId lease, Confirmation confirmation, CancellationToken cancellationToken = default) =>
        RunAsync(
            (lease, confirmation),
            static (machine, call, it, now) => machine.Confirm(call, it.lease, it.confirmation, now),
            static (in answer, _) => Replies.ToRenew(answer) with { Token = answer.Token },
            cancellationToken);

    /// <summary>Renews a lease.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="ttl">The new TTL, which must be within the limits.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    public ValueTask<RenewReply> RenewAsync(
        LeaseId lease, TimeSpan ttl, CancellationToken cancellationToken = default) =>
        RunAsync(
            (Lease: lease, Ttl: ttl),
            static (machine, call, it, now) => machine.Renew(call, it.Lease, it.Ttl, now),
            ReadRenewal,
            cancellationToken);

    /// <summary>Renews a saved lease for its next holder. The request must be within the limits.</summary>
    internal ValueTask<RenewReply> ResumeAsync(ResumeRequest request, CancellationToken cancellationToken = default) =>
        RunAsync(
            request,
            static (machine, call, it, now) => machine.Resume(call, it.Lease, it.Ttl, it.Holder, now, it.Limit),
            ReadRenewal,
            cancellationToken);

    private static RenewReply ReadRenewal(in Answer answer, LockActor actor) => answer.Kind == AnswerKind.Unavailable
        ? new RenewReply(RenewOutcome.Unavailable, Cause: actor.StoreFailure)
        : Replies.ToRenew(answer);

    /// <summary>Releases one hold of a lease.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="hold">The request whose hold ends, or null for the latest hold.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    public ValueTask<ReleaseReply> ReleaseAsync(
        LeaseId lease, RequestId? hold = null, CancellationToken cancellationToken = default) =>
        ReleaseAsync<ReleaseReply>(
            lease,
            hold,
            hold is null ? static (in answer, _) => Replies.ToRelease(answer) : ReadRepeatableRelease,
            cancellationToken);

    /// <summary>A silo that was declared dead stops before it can repeat a failed write, so the caller must repeat the
    /// release at its successor.</summary>
    private static ReleaseReply ReadRepeatableRelease(in Answer answer, LockActor actor) =>
        answer.AwaitsStore
        && actor._table.GrantGuard?.MayGrantAsync() is { IsCompletedSuccessfully: true, Result: false }
            ? new(ReleaseOutcome.Unavailable)
            : Replies.ToRelease(answer);

    /// <summary>Releases one hold, and replies in the caller's own type, which saves it an async method.</summary>
    internal ValueTask<T> ReleaseAsync<T>(
        LeaseId lease, RequestId? hold, ReplyConverter<T> read, CancellationToken cancellationToken = default) =>
        RunAsync(
            (Lease: lease, Hold: hold),
            static (machine, call, it, now) => machine.Release(call, it.Lease, it.Hold, now),
            read,
            cancellationToken);

    /// <summary>Marks one hold as done, so that the expiry of the lease counts as a release.</summary>
    internal ValueTask<LetExpireOutcome> LetExpireAsync(
        LeaseId lease, RequestId? hold, CancellationToken cancellationToken = default) =>
        RunAsync(
            (Lease: lease, Hold: hold),
            static (machine, call, it, now) => machine.LetExpire(call, it.Lease, it.Hold, now),
            static (in answer, _) => Replies.ToLetExpire(answer),
            cancellationToken);

    /// <summary>Cancels a request: it leaves the wait queue, or its hold is released.</summary>
    /// <param name="request">The request.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    public ValueTask<CancelOutcome> CancelAsync(RequestId request, CancellationToken cancellationToken = default) =>
        CancelBecauseAsync(request, CancelReason.Cancelled, cancellationToken);

    /// <summary>Cancels a request, which may be a timeout.</summary>
    internal ValueTask<CancelOutcome> CancelBecauseAsync(
        RequestId request, CancelReason reason, CancellationToken cancellationToken = default) =>
        RunAsync(
            (request, reason),
            static (machine, call, it, now) => machine.Cancel(call, it.request, it.reason, now),
            static (in answer, _) => Replies.ToCancel(answer),
            cancellationToken);

    /// <summary>Revokes the current lease.</summary>
    /// <param name="token">The fencing token of the lease to revoke, or null for any.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    public ValueTask<RevokeOutcome> RevokeAsync(FencingToken? token, CancellationToken cancellationToken = default) =>
        RevokeCoreAsync(token, null, cancellationToken);

    /// <summary>Revokes the current lease, and records who revoked it and why.</summary>
    /// <param name="token">The fencing token of the lease to revoke, or null for any.</param>
    /// <param name="note">The operator and the reason.</param>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    public ValueTask<RevokeOutcome> RevokeAsync(
        FencingToken? token, RevokeNote note, CancellationToken cancellationToken = default) =>
        RevokeCoreAsync(token, note, cancellationToken);

    /// <inheritdoc cref="LockMachine.RepeatRevoke"/>
    internal ValueTask<RevokeOutcome> RepeatRevokeAsync(FencingToken token, RevokeNote note) => RunAsync(
        (token, note),
        static (machine, call, it, now) => machine.RepeatRevoke(call, it.token, now, it.note),
        static (in answer, _) => Replies.ToRevoke(answer),
        CancellationToken.None);

    private ValueTask<RevokeOutcome> RevokeCoreAsync(
        FencingToken? token, RevokeNote? note, CancellationToken cancellationToken) =>
        RunAsync(
            (Token: token, Note: note),
            static (machine, call, it, now) => machine.Revoke(call, it.Token, now, it.Note),
            static (in answer, _) => Replies.ToRevoke(answer),
            cancellationToken);

    private ValueTask<T> RunAsync<TState, T>(
        TState state,
        Func<LockMachine, CallId, TState, Moment, Decision> command,
        ReplyConverter<T> read,
        CancellationToken cancellationToken)
    {
        LockActor? successor;
        PendingCall<T>? open = null;
        Answer answer = default;
        lock (_turn)
        {
            successor = Successor_NeedsTurn();
            if (successor is null)
            {
                open = Call_NeedsTurn(command, state, read, out answer);
            }
        }

        if (successor is not null)
        {
            return successor.RunAsync(state, command, read, cancellationToken);
        }

        if (open is null)
        {
            return new(read(answer, this));
        }

        return cancellationToken.CanBeCanceled ? AwaitAsync(open, cancellationToken) : new(open.Task);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private static async ValueTask<T> AwaitAsync<T>(PendingCall<T> open, CancellationToken cancellationToken)
    {
        using var cancelled = open.CancelWith(cancellationToken);
        return await open.Task.ConfigureAwait(false);
    }
}
