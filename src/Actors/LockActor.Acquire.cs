using System.Runtime.CompilerServices;
using LockActors.Engine;

namespace LockActors.Actors;

public sealed partial class LockActor
{
    /// <summary>Asks for the lock and waits as long as the request allows.</summary>
    /// <param name="request">The request, within the limits.</param>
    /// <param name="cancellationToken">Ends the call, as a broken connection does: the request keeps its place for a
    /// while. A caller that gives up cancels the request.</param>
    public ValueTask<AcquireReply> AcquireAsync(LockRequest request, CancellationToken cancellationToken = default) =>
        AcquireAsync(request, null, cancellationToken);

    /// <inheritdoc cref="AcquireAsync(LockRequest, CancellationToken)"/>
    /// <param name="request">The request, within the limits.</param>
    /// <param name="owner">Goes on with a request that waited and is not settled by that. Null: the caller
    /// does.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    internal ValueTask<AcquireReply> AcquireAsync(
        LockRequest request, IRequestOwner? owner, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        return ActorInstruments.IsTraced
            ? TraceAsync(request, owner, cancellationToken)
            : AcquireCoreAsync(request, owner, cancellationToken);
    }

    private ValueTask<AcquireReply> TraceAsync(
        LockRequest request, IRequestOwner? owner, CancellationToken cancellationToken) =>
        ActorInstruments.TraceAsync(Key, request.Mode, () => AcquireCoreAsync(request, owner, cancellationToken));

    private ValueTask<AcquireReply> AcquireCoreAsync(
        LockRequest request, IRequestOwner? owner, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<AcquireReply>(cancellationToken);
        }

        LockActor? successor;
        PendingCall<AcquireReply>? open = null;
        CallId call = default;
        Answer answer = default;
        lock (_turn)
        {
            successor = Successor_NeedsTurn();
            if (successor is null)
            {
                open = Call_NeedsTurn(
                    static (machine, call, it, now) => machine.Acquire(call, it.request, it.Lease, now),
                    (request, Lease: LeaseId.New()),
                    static (in answer, actor) => Replies.ToAcquire(answer, actor.Key),
                    out answer);
                call = new CallId(_lastCall);
            }
        }

        if (successor is not null)
        {
            return successor.AcquireAsync(request, owner, cancellationToken);
        }

        if (open is not null)
        {
            return WaitForGrantAsync(open, call, request, owner, cancellationToken);
        }

        var reply = Explain(Replies.ToAcquire(answer, Key));
        return owner is not null && PendingAcquire.MayPass(request, reply)
            ? owner.ResumeAsync(Key, request, _table.Time.Monotonic(), Task.FromResult(reply), cancellationToken)
            : new(reply);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<AcquireReply> WaitForGrantAsync(
        PendingCall<AcquireReply> open,
        CallId call,
        LockRequest request,
        IRequestOwner? owner,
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
            reply = Explain(reply);
            if (reply.Outcome == LockOutcome.Queued && request.Wait <= TimeSpan.Zero)
            {
                // Another call of the request has taken its place. A caller that does not wait, and hears that it is
                // queued, takes the request back, and with it what the other call is granted.
                reply = reply with { Outcome = LockOutcome.Busy };
            }

            if (owner is null || PendingAcquire.IsFinal(request, reply, _table.Time.Monotonic()))
            {
                return reply;
            }

            first = Task.FromResult(reply);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The grant may have come first, or the token a moment after it: either way no caller may rely on it.
            DetachCall(call, request.Id);
            var error = new OperationCanceledException(cancellationToken);
            if (owner is null)
            {
                throw error;
            }

            first = Task.FromException<AcquireReply>(error);
        }

        return await owner.ResumeAsync(Key, request, start, first, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The newest caller of a request that waits; null when there is none.</summary>
    internal object? CallerOf(RequestId request)
    {
        lock (_turn)
        {
            return _machine.CallerOf(request);
        }
    }

    /// <summary>Tells that the client of a waiting request is gone, for a request that asks now and then instead of
    /// keeping a call open.</summary>
    /// <param name="request">The request.</param>
    public void Detach(RequestId request)
    {
        lock (_turn)
        {
            if (!_retired)
            {
                Run_NeedsTurn(static (machine, request, now) => machine.Detach(default, request, now), request);
            }
        }
    }

    /// <summary>The caller of a call is gone. An actor with open calls does not retire, and one that retired
    /// since knows nothing of the call.</summary>
    private void DetachCall(CallId call, RequestId request)
    {
        lock (_turn)
        {
            if (!_retired)
            {
                Run_NeedsTurn(static (machine, it, now) => machine.Detach(it.call, it.request, now), (call, request));
            }
        }
    }
}
