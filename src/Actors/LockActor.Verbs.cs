using System.Runtime.CompilerServices;
using LockActors.Engine;
using LockActors.Monitoring;

namespace LockActors.Actors;

public sealed partial class LockActor
{
    /// <summary>Confirms a pushed grant.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="cancellationToken">Ends waiting for the answer.</param>
    public ValueTask<RenewReply> ConfirmAsync(LeaseId lease, CancellationToken cancellationToken = default) =>
        RunAsync(
            (Lease: lease, Ttl: TimeSpan.Zero),
            static (machine, call, it, now) => machine.Confirm(call, it.Lease, now),
            static (in Answer answer) => Replies.ToRenew(answer),
            lease,
            cancellationToken);

    /// <summary>Gives the lease a new time to live.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="ttl">The time to live, within the limits.</param>
    /// <param name="cancellationToken">Ends waiting for the answer.</param>
    public ValueTask<RenewReply> RenewAsync(
        LeaseId lease, TimeSpan ttl, CancellationToken cancellationToken = default) =>
        RunAsync(
            (Lease: lease, Ttl: ttl),
            static (machine, call, it, now) => machine.Renew(call, it.Lease, it.Ttl, now),
            (in Answer answer) => answer.Kind == AnswerKind.Unavailable
                ? new RenewReply(RenewOutcome.Unavailable, Cause: Volatile.Read(ref _cause))
                : Replies.ToRenew(answer),
            lease,
            cancellationToken);

    /// <summary>Releases one hold of the lease.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="hold">The request whose hold ends; null for the newest.</param>
    /// <param name="cancellationToken">Ends waiting for the answer.</param>
    public ValueTask<ReleaseReply> ReleaseAsync(
        LeaseId lease, RequestId? hold = null, CancellationToken cancellationToken = default) =>
        RunAsync(
            (Lease: lease, Hold: hold),
            static (machine, call, it, now) => machine.Release(call, it.Lease, it.Hold, now),
            static (in Answer answer) => Replies.ToRelease(answer),
            lease,
            cancellationToken);

    /// <summary>Undoes a request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="cancellationToken">Ends waiting for the answer.</param>
    public ValueTask<CancelOutcome> CancelAsync(RequestId request, CancellationToken cancellationToken = default) =>
        TryLeaveQueue(request)
            ? new(CancelOutcome.Cancelled)
            : RunAsync(
                request,
                static (machine, call, it, now) => machine.Cancel(call, it, now),
                static (in Answer answer) => Replies.ToCancel(answer),
                default(LeaseId),
                cancellationToken);

    /// <summary>A request that only waits can be undone before the store has told what it knows.</summary>
    private bool TryLeaveQueue(RequestId request)
    {
        lock (_turn)
        {
            if (!_machine.AwaitsRestore || !_machine.IsQueued(request))
            {
                return false;
            }

            Call_NeedsTurn(static (machine, call, it, now) => machine.Cancel(call, it, now), request, out var answer);
            return answer.Kind == AnswerKind.Cancelled;
        }
    }

    /// <summary>Ends the lease that is held.</summary>
    /// <param name="token">The token of the lease to end; null for whichever is held.</param>
    /// <param name="cancellationToken">Ends waiting for the answer.</param>
    public ValueTask<RevokeOutcome> RevokeAsync(FencingToken? token, CancellationToken cancellationToken = default) =>
        RevokeAsync(new Inquiry { Revokes = true, Token = token }, cancellationToken);

    /// <summary>Ends the lease that is held, and remembers who did so and why.</summary>
    /// <param name="token">The token of the lease to end; null for whichever is held.</param>
    /// <param name="note">Who and why.</param>
    /// <param name="cancellationToken">Ends waiting for the answer.</param>
    public ValueTask<RevokeOutcome> RevokeAsync(
        FencingToken? token, RevokeNote note, CancellationToken cancellationToken = default) =>
        RevokeAsync(new Inquiry { Revokes = true, Token = token, Note = note }, cancellationToken);

    private ValueTask<RevokeOutcome> RevokeAsync(Inquiry revoke, CancellationToken cancellationToken) => RunAsync(
        revoke,
        static (machine, call, it, now) =>
            machine.IsWorthAsking ? machine.Inquire(call, it, now) : machine.Revoke(call, it.Token, now, it.Note),
        static (in Answer answer) => Replies.ToRevoke(answer),
        holder: null,
        cancellationToken);

    private delegate T Reading<T>(in Answer answer);

    /// <param name="state">What the command needs.</param>
    /// <param name="command">The command.</param>
    /// <param name="read">Makes the reply.</param>
    /// <param name="holder">The lease that the call is about, if any: the store is asked first where that may be held
    /// elsewhere, or it has not told anything yet. Null for a command that has the store asked by itself.</param>
    /// <param name="cancellationToken">Ends waiting for the answer.</param>
    private ValueTask<T> RunAsync<TState, T>(
        TState state,
        Func<LockMachine, CallId, TState, Moment, Decision> command,
        Reading<T> read,
        LeaseId? holder,
        CancellationToken cancellationToken)
    {
        LockActor? successor;
        OpenCall? open = null;
        Answer answer = default;
        bool mustAsk;
        lock (_turn)
        {
            successor = Successor_NeedsTurn();
            mustAsk = holder is { } lease && (_machine.AwaitsRestore || _machine.MayBeHeldElsewhere(lease));
            if (successor is null && !mustAsk)
            {
                open = Call_NeedsTurn(command, state, out answer);
            }
        }

        return successor is not null ? successor.RunAsync(state, command, read, holder, cancellationToken)
            : mustAsk ? RunLoadedAsync(state, command, read, holder!.Value, cancellationToken)
            : open is null ? new(read(answer))
            : AwaitAsync(open, read, cancellationToken);
    }

    private async ValueTask<T> RunLoadedAsync<TState, T>(
        TState state,
        Func<LockMachine, CallId, TState, Moment, Decision> command,
        Reading<T> read,
        LeaseId holder,
        CancellationToken cancellationToken) =>
        await InquireAsync(new Inquiry { Holder = holder }).ConfigureAwait(false)
            ? await RunAsync(state, command, read, default(LeaseId), cancellationToken).ConfigureAwait(false)
            : read(new Answer { Kind = AnswerKind.Unavailable });

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private static async ValueTask<T> AwaitAsync<T>(
        OpenCall open, Reading<T> read, CancellationToken cancellationToken)
    {
        using var cancelled = open.CancelWith(cancellationToken);
        return read(await open.Task.ConfigureAwait(false));
    }
}
