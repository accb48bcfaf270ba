using LockActors.Monitoring;

namespace LockActors.Engine;

/// <summary>Helpers that add answers and events to a <see cref="Decision"/>.</summary>
internal static class DecisionExtensions
{
    public static void Reply(
        this Decision decision, CallId call, AnswerKind kind, RequestId request = default, EndReason reason = default,
        int position = 0) =>
        decision.Add(new() { Call = call, Kind = kind, Request = request, Reason = reason, Position = position });

    public static void ReplyQueued(this Decision decision, Waiter waiter) =>
        decision.Reply(waiter.Call, AnswerKind.Queued, waiter.Id, position: WaiterQueue.PositionOf(waiter));

    public static void ReplyEnded(this Decision decision, in RenewalRequest asked, EndReason reason) =>
        decision.Reply(asked.Call, asked.Request.IsNone ? AnswerKind.Lost : AnswerKind.Ended, asked.Request, reason);

    /// <summary>Answers a grant or a renewal with the holder's lease. A lease from before <c>MaxTtl</c> was lowered may
    /// last longer than that. Its holder is told only <c>MaxTtl</c>, so that it renews as often as other holders.
    /// </summary>
    /// <param name="isProvisional">Whether the caller must confirm this grant, whatever the holder's state.</param>
    /// <param name="longestTtl">The most that the holder is told, counted from now.</param>
    public static void ReplyHeld(
        this Decision decision,
        in RenewalRequest asked,
        Holder holder,
        LockMode mode,
        int block,
        bool mayCache,
        LockLimits limits,
        bool isProvisional,
        TimeSpan longestTtl,
        TimeSpan now) =>
        decision.Add(new()
        {
            Call = asked.Call,
            Caller = asked.Caller,
            Kind = asked.Request.IsNone ? AnswerKind.Renewed : AnswerKind.Granted,
            Request = asked.Request,
            Lease = holder.Lease,
            Token = holder.Token,
            TokenBlock = block,
            Ttl = Earlier(Earlier(holder.Ttl, longestTtl), limits.MaxTtl),
            CountedFrom = holder.CountedFrom,
            ValidFor = Earlier(
                Earlier(Earlier(holder.ValidFor, now - holder.CountedFrom + longestTtl), limits.MaxTtl),
                holder.Grant.IsProvisional || isProvisional ? limits.ConfirmWindow : Never),
            Confirmed = !holder.Grant.AwaitsConfirmation && !isProvisional,
            NeedsProxyConfirm = isProvisional,
            IsUpgradeable = mode == LockMode.Upgradeable,
            MayKeep = mayCache,
        });

    /// <summary>Rejects a request. A request without an open call learns of it when it polls.</summary>
    public static void Reject(
        this Decision decision, CallId call, LockRequest request, LimitViolation why, FencingToken token = default)
    {
        decision.Note(LockEventKind.Rejected, request, default, token);
        if (!call.IsNone)
        {
            decision.Add(new() { Call = call, Kind = AnswerKind.Rejected, Request = request.Id, Violation = why });
        }
    }

    public static void Note(
        this Decision decision, LockEventKind kind, LockRequest request, TimeSpan waited, FencingToken token = default,
        int position = 0) => decision.Note(new()
        {
            Kind = kind,
            Holder = request.Holder,
            Request = request.Id,
            Mode = ModeOf(request),
            Token = token,
            Lasted = waited + request.WaitedLocally,
            TraceId = request.TraceId,
            Position = position,
        });

    public static void NoteRevoked(this Decision decision, RestoredLease lease, RevokeNote? note, Moment now) =>
        decision.Note(new()
        {
            Kind = LockEventKind.Revoked,
            Holder = lease.Holder,
            Request = lease.Request,
            Mode = lease.Mode,
            Token = lease.Token,
            Lasted = FencingTokenSource.AgeOf(lease.Token, now),
            Note = note,
        });

    /// <summary>The mode in which a request would hold the lock. An upgrade asks for it exclusively.</summary>
    public static LockMode ModeOf(LockRequest request) => request.Raises.IsNone ? request.Mode : LockMode.Exclusive;

    /// <summary>Classifies the end of a hold. A release after the holder's validity has run out counts as an expiry. A
    /// hold that is marked as done counts as released when its lease expires, here or slightly earlier in the
    /// store.</summary>
    public static LockEventKind KindOfEnd(EndReason reason, Holder holder, TimeSpan now) => reason switch
    {
        EndReason.Released or EndReason.Expired when holder.IsDone => LockEventKind.Released,
        EndReason.Lost when holder.IsDone && now >= Drift.HolderDeadline(holder.CountedFrom, holder.ValidFor) =>
            LockEventKind.Released,
        EndReason.Released when holder.HasOverrun(now) => LockEventKind.Expired,
        EndReason.Released or EndReason.Cancelled => LockEventKind.Released,
        EndReason.Expired => LockEventKind.Expired,
        EndReason.Revoked => LockEventKind.Revoked,
        _ => LockEventKind.Lost,
    };

    public static LockEventKind KindOfLeaving(EndReason reason) => reason switch
    {
        EndReason.TimedOut => LockEventKind.TimedOut,
        EndReason.Dropped => LockEventKind.Dropped,
        _ => LockEventKind.Cancelled,
    };
}
