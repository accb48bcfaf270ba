using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace LockActors;

/// <summary>Drives one request from its first attempt until its outcome is definite or it times out. It retries the
/// request, and cancels it after a failure; a transport only makes single attempts.</summary>
/// <remarks>Every attempt carries the same request id, so that the request is never granted twice.</remarks>
/// <param name="service">Makes single attempts to confirm and cancel.</param>
internal abstract class PendingAcquire(ILockService service, LockKey key, LockRequest request, TimeProvider time)
{
    // An abandoned request eventually expires, but until then it can delay other clients.
    private static readonly TimeSpan UndoTimeout = TimeSpan.FromSeconds(5);

    private AcquireSchedule _schedule;

    protected ILockService Service => service;

    protected LockKey Key => key;

    protected LockRequest Request => request;

    protected TimeProvider Time => time;

    /// <summary>How long the request has waited, including its earlier calls.</summary>
    protected TimeSpan TotalWait => _schedule.TotalWait(time.Monotonic());

    /// <summary>When the request was first made. Default: now.</summary>
    protected virtual TimeSpan Start => time.Monotonic();

    /// <summary>The maximum long-poll timeout of one attempt. Default: the whole wait.</summary>
    protected virtual TimeSpan MaxAttemptTime => TimeSpan.MaxValue;

    /// <summary>The backoff after failures. Default: 100 ms to 2 s.</summary>
    protected virtual RetryBackoff Pauses => new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(2));

    /// <summary>Whether cancellation waits, for up to 250 ms, until the request is undone before it throws. Default:
    /// false, the request is undone in the background.</summary>
    protected virtual bool UndoesBeforeItThrows => false;

    /// <summary>Whether a failed attempt may have left a queue entry or a lease. Default: true. An actor that replies
    /// "unavailable" has already cleaned up.</summary>
    protected virtual bool MayHaveLeftSomething => true;

    /// <summary>Whether the last attempt's failure may be transient. Default: true.</summary>
    protected virtual bool MayTryAgain => true;

    /// <summary>Whether the transport has stopped, so that no retry can succeed. Default: false.</summary>
    protected virtual bool IsShutDown => false;

    /// <summary>Whether the next attempt follows a "queued" reply without a pause. Default: false.</summary>
    protected virtual bool PollsAtOnce => false;

    /// <summary>How long the latest attempt took, without its long poll. Default: zero, it is unknown.</summary>
    protected virtual TimeSpan RoundTrip => TimeSpan.Zero;

    /// <summary>Whether an attempt's reply can be returned to the caller unchanged.</summary>
    public static bool IsFinal(LockRequest request, in AcquireReply reply, TimeSpan now) =>
        reply.IsGranted
            ? !MustConfirm(request, reply.Grant, now)
            : reply.Outcome != LockOutcome.Unavailable && !IsTransientRejection(request, reply);

    /// <summary>Whether a rejection is transient and should be retried. A caller that polls by itself, or that
    /// can wait in its client, gets the rejection at once.</summary>
    public static bool IsTransientRejection(LockRequest request, in AcquireReply reply) =>
        reply.Violation is { MayPass: true } && request is { OutlivesCall: false, IsExtra: false, Wait.Ticks: > 0 };

    /// <summary>Sends the request, and waits for the grant or the end of an outage.</summary>
    /// <param name="cancellationToken">Cancels the wait. The request is undone, unless it outlives its call.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<AcquireReply> RunAsync(CancellationToken cancellationToken)
    {
        LockGrant? returned = null;
        Activity? untraced = null;
        try
        {
            _schedule = new AcquireSchedule(request, MaxAttemptTime, Pauses, Start);
            while (true)
            {
                if (DetachIfCancelled(cancellationToken))
                {
                    return new(LockOutcome.Queued);
                }

                cancellationToken.ThrowIfCancellationRequested();
                var times = _schedule.Next(time.Monotonic());
                untraced ??= times.WaitedFor > Untraced.After ? Untraced.Begin() : null;
                var reply = await AttemptAsync(times, cancellationToken).ConfigureAwait(false);
                if (DetachIfCancelled(cancellationToken))
                {
                    returned = reply.Grant;
                    return reply;
                }

                if (PauseAfter(reply) is not { } pause)
                {
                    untraced?.Stop();
                    reply = await ConcludeAsync(reply, cancellationToken).ConfigureAwait(false);
                    cancellationToken.ThrowIfCancellationRequested();
                    if (reply.Outcome == LockOutcome.Unavailable)
                    {
                        OnFailed(reply);
                    }

                    returned = reply.Grant;
                    return reply;
                }

                if (pause > TimeSpan.Zero)
                {
                    await PauseAsync(pause, cancellationToken).ConfigureAwait(false);
                }
            }
        }
        catch (Exception)
        {
            if (request.OutlivesCall)
            {
                Detach();
            }
            else
            {
                Task undo = UndoAsync();
                if (UndoesBeforeItThrows)
                {
                    await undo.WaitAsync(BestEffortRetry.Courtesy, time, CancellationToken.None)
                        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
            }

            throw;
        }
        finally
        {
            untraced?.Dispose();
            End(returned);
        }
    }

    /// <summary>Makes one attempt. Any transport failure is returned as unavailable.</summary>
    /// <param name="cancellationToken">Cancels the attempt, not the request.</param>
    protected abstract ValueTask<AcquireReply> AttemptAsync(
        AcquireAttemptTiming times, CancellationToken cancellationToken);

    /// <summary>Waits before the next attempt. An override may return early if the grant may have arrived.</summary>
    protected virtual Task PauseAsync(TimeSpan pause, CancellationToken cancellationToken) =>
        Task.Delay(pause, time, cancellationToken);

    /// <summary>Makes one attempt to confirm this request's grant.</summary>
    protected virtual ValueTask<RenewReply> ConfirmOnceAsync(LockGrant grant) =>
        service.ConfirmAsync(key, grant.LeaseId, CancellationToken.None);

    /// <summary>Notifies the service that no client is currently listening for this request.</summary>
    protected virtual void Detach()
    {
    }

    /// <summary>Called when the request has finished.</summary>
    /// <param name="returned">The grant that its caller gets, if any.</param>
    protected virtual void End(LockGrant? returned)
    {
    }

    /// <summary>Called when an attempt has failed.</summary>
    /// <param name="again">Whether it will be retried.</param>
    protected virtual void OnUnavailable(bool again)
    {
    }

    /// <summary>Called when the request ends as unavailable.</summary>
    protected virtual void OnFailed(in AcquireReply reply)
    {
    }

    /// <summary>Called when the request could not be cancelled at the service.</summary>
    protected virtual void OnNotUndone()
    {
    }

    /// <summary>Whether the caller has cancelled and wants a reply instead of an exception. If so, detaches the
    /// request.</summary>
    private bool DetachIfCancelled(CancellationToken cancellationToken)
    {
        var isDetached = request.AnswersWhenCancelled && cancellationToken.IsCancellationRequested;
        if (isDetached)
        {
            Detach();
        }

        return isDetached;
    }

    /// <summary>Returns the delay before the next attempt, or null if this was the last one.</summary>
    private TimeSpan? PauseAfter(in AcquireReply reply)
    {
        var now = time.Monotonic();
        switch (reply.Outcome)
        {
            case LockOutcome.Queued when reply.AwaitsStore && _schedule.IsHoldOver(now) && _schedule.HasWaited:
                // The store may have failed since this reply, and a failure is not pushed.
                return TimeSpan.Zero;
            case LockOutcome.Queued:
                return _schedule.IsHoldOver(now) ? null : PollsAtOnce ? TimeSpan.Zero : _schedule.PauseAfterQueued(now);
            case LockOutcome.Unavailable:
                var pause = MayTryAgain && !IsShutDown ? _schedule.PauseAfterFailure(now) : null;
                OnUnavailable(again: pause is not null);
                return pause;
            case LockOutcome.Rejected when IsTransientRejection(request, reply):
                return _schedule.PauseAfterFailure(now);
            default:
                return null;
        }
    }

    /// <summary>Turns the last attempt's reply into the result of the request.</summary>
    private ValueTask<AcquireReply> ConcludeAsync(in AcquireReply reply, CancellationToken cancellationToken) =>
        reply.Outcome switch
        {
            LockOutcome.Queued when _schedule.IsOver(time.Monotonic()) => GiveUpAsync(reply.Cause),
            LockOutcome.Granted when MustConfirm(request, reply.Grant!, time.Monotonic()) =>
                new(ConfirmAsync(reply.Grant!, cancellationToken)),
            LockOutcome.Unavailable when MayHaveLeftSomething => new(UndoInBackground(reply)),
            _ => new(reply),
        };

    /// <summary>Whether a grant must be confirmed before it is returned. A provisional grant is confirmed here unless
    /// the caller confirms it itself. A grant that arrived late has little validity left, so it is always confirmed,
    /// which returns its actual validity.</summary>
    private static bool MustConfirm(LockRequest request, LockGrant grant, TimeSpan now)
    {
        var isLate = grant.ValidUntil - now < grant.ValidFor / 2;
        var callerConfirms = request.NeedsConfirm && !grant.NeedsProxyConfirm;
        return isLate || !(grant.Confirmed || callerConfirms);
    }

    /// <summary>A request that is cancelled meanwhile is undone like any other.</summary>
    private async Task<AcquireReply> ConfirmAsync(LockGrant grant, CancellationToken cancellationToken)
    {
        var reply = await new GrantConfirmation(
            grant,
            () => ConfirmOnceAsync(grant),
            () => request.OutlivesCall || cancellationToken.IsCancellationRequested ? Task.CompletedTask : UndoAsync(),
            () => ReleaseUnusedAsync(grant.LeaseId),
            time,
            () => IsShutDown)
        {
            RoundTrip = RoundTrip,
        }.RunAsync(_schedule.AnswerBy, cancellationToken).ConfigureAwait(false);
        if (reply.Outcome == LockOutcome.Ended && (request.IsReentrant || request.Mode != LockMode.Exclusive))
        {
            // Another activation may still list the hold or the share, in a lease that other holders keep alive.
            BackgroundWork.Run(() => ReleaseUnusedAsync(grant.LeaseId), static _ => { });
        }

        return reply;
    }

    /// <summary>Unlike a cancellation, a release makes the grain look for the lease in the store. A caller that polls
    /// by itself may still get that lease, and an upgrade has that of its reader.</summary>
    private Task ReleaseUnusedAsync(LeaseId lease) => request is { OutlivesCall: false, Raises.IsNone: true }
        ? service.ReleaseAsync(key, lease, request.Id).AsTask()
        : Task.CompletedTask;

    /// <summary>Cancels the request after the wait timeout, so that "timed out" is definite.</summary>
    /// <param name="cause">Why the lock could not be granted to any client; null if another client held it.</param>
    private async ValueTask<AcquireReply> GiveUpAsync(string? cause)
    {
        var undo = UndoAsync(request.OutlivesCall ? CancelReason.ProxyTimeout : CancelReason.Timeout);
        if (cause is null)
        {
            return new(await undo.ConfigureAwait(false) ? LockOutcome.TimedOut : LockOutcome.Unavailable);
        }

        // The result does not depend on the cancellation, and must reach a caller that has its own timeout.
        await ((Task)undo).WaitAsync(BestEffortRetry.Courtesy, time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return new(LockOutcome.Unavailable, Cause: cause);
    }

    /// <summary>Handles an unknown outcome: cancels the request in the background, unless its caller will repeat
    /// it.</summary>
    private AcquireReply UndoInBackground(AcquireReply reply)
    {
        if (!request.OutlivesCall)
        {
            _ = UndoAsync();
        }

        return reply;
    }

    /// <summary>Cancels the request at the service, with a timeout of its own.</summary>
    /// <returns>Whether the service acknowledged the cancellation. Never throws.</returns>
    private async Task<bool> UndoAsync(CancelReason reason = CancelReason.Cancelled)
    {
        var isUndone = await new BestEffortRetry(time, UndoTimeout).RunAsync(
            async () => await CancelContext.CancelAsync(service, key, request.Id, reason).ConfigureAwait(false)
                != CancelOutcome.Unavailable,
            static _ => { }).ConfigureAwait(false);
        if (!isUndone)
        {
            BackgroundWork.Guard(OnNotUndone, static _ => { });
        }

        return isUndone;
    }
}
