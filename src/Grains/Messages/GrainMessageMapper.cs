using System.Diagnostics.CodeAnalysis;
using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>Converts between grain messages and the requests and replies of a lock actor. Times are sent as durations,
/// because processes do not share a clock.</summary>
internal static class GrainMessageMapper
{
    /// <summary>The longest long poll. Grain calls time out after 30 s by default.</summary>
    private static readonly TimeSpan MaxLongPoll = TimeSpan.FromSeconds(20);

    /// <summary>Converts the waiting calls of a migrated grain, each with the time that it has waited.</summary>
    public static IEnumerable<LockRequest> Read(IEnumerable<AcquireCall> calls, IEnumerable<TimeSpan> waited)
    {
        foreach (var (call, time) in calls.Zip(waited))
        {
            if (TryRead(call, out var request, out _))
            {
                yield return request with { WaitedFor = time, AlwaysConfirms = call.FirstAskedAt != 0 };
            }
        }
    }

    /// <summary>The holder name that a call carries, or null.</summary>
    public static string? HolderOf(AcquireCall call) => call.Holder ?? call.OwnerAsHolder();

    /// <param name="arrival">Null if the lateness of the call does not matter.</param>
    public static bool TryRead(
        AcquireCall call,
        [NotNullWhen(true)] out LockRequest? request,
        [NotNullWhen(false)] out LimitViolation? violation,
        CallArrival? arrival = null)
    {
        request = null;
        HolderName holder = default;
        if ((HolderOf(call) ?? call.CallingGrain) is { } name && !HolderName.TryParse(name, out holder, out var error))
        {
            violation = new LimitViolation("holder", error);
            return false;
        }

        violation = null;
        request = new LockRequest
        {
            Id = new RequestId(call.RequestId),
            Holder = holder,
            ReentrancyScope = ReentrancyScope.FromBits(call.Scope),
            Mode = call.Mode,
            Limit = call.Limit,
            AllowMixedLimits = call.AllowMixedLimits,
            ApiKeyName = call.ApiKeyName,
            TraceId = call.TraceId,
            Raises = LeaseId.FromBits(call.Raises),

            // A call without this field has 0.
            Permits = call is { Permits: 0, Mode: not LockMode.Semaphore } ? 1 : call.Permits,
            Ttl = call.Ttl,
            Wait = call.Wait,
            WaitedFor = call.WaitedFor,
            WaitedLocally = call.WaitedLocally,
            CallerSilo = call.CallerSilo,
            Hold = new TimeSpan(Math.Clamp(call.Hold.Ticks, 0, MaxLongPoll.Ticks)),
            TokenBlock = call.TokenBlock,
            NeedsConfirm = true,
            AlwaysConfirms = arrival is not null && call.FirstAskedAt != 0,
            IsProxied = call.ProxyAskedAt != 0,
            IsOverdue = arrival?.IsOverdue(call) == true,
            RoundTrip = RoundTripOf(call, arrival),
            TakesOffer = call.OfferedAt != 0 && arrival?.MayTakeOffer(call) != false,
            Caller = call,
            IsExtra = call.IsExtra,
            Backlog = call.BacklogId == 0 ? null : new ReportedBacklog(call.BacklogId, call.BacklogCount),
            MayKeep = call is { MayKeep: true, Observer: not null },
        };
        return true;
    }

    public static AcquireResult Of(in AcquireReply reply, RequestId request, TimeProvider time) => new()
    {
        Outcome = reply.Outcome,
        Grant = reply.Grant is null ? null : NoticeOf(reply.Grant, request, time),
        Position = reply.Position,
        Reason = reply.Reason,
        Field = reply.Violation?.Field,
        Message = reply.Violation?.Message ?? reply.Cause,
        Details = FailureDetails.Of(reply),
    };

    public static RenewResult Of(in RenewReply reply, TimeProvider time, string? silo = null) => new()
    {
        Silo = silo,
        Outcome = reply.Outcome,
        ValidFor = reply.Outcome == RenewOutcome.Renewed
            ? Drift.Remaining(reply.CountedFrom, reply.ValidFor, time.Monotonic())
            : default,
        MayKeep = reply.MayKeep,
        Token = reply.Token.Value,
        IsUpgradeable = reply.IsUpgradeable,
        Reason = reply.Reason,
        Field = reply.Violation?.Field,
        Message = reply.Violation?.Message ?? reply.Cause,
        Details = FailureDetails.Of(reply.Violation, reply.IsOverloaded),
    };

    public static ReleaseResult Of(in ReleaseReply reply) => new()
    {
        Outcome = reply.Outcome,
        Reason = reply.Reason,
        HoldsLeft = reply.HoldsLeft,
        IsRepeated = reply.IsRepeated,
        AwaitsStore = reply.AwaitsStore,
        IsIdempotent = reply.IsIdempotent,
        StaysHeldFor = reply.StaysHeldFor,
    };

    public static AcquireResult Reject(LimitViolation violation) => new()
    {
        Outcome = LockOutcome.Rejected,
        Field = violation.Field,
        Message = violation.Message,
        Details = FailureDetails.Of(violation),
    };

    public static RenewResult RejectRenewal(LimitViolation violation) => new()
    {
        Outcome = RenewOutcome.Rejected,
        Field = violation.Field,
        Message = violation.Message,
        Details = FailureDetails.Of(violation),
    };

    public static GrantNotice NoticeOf(LockGrant grant, RequestId request, TimeProvider time) => new()
    {
        Key = grant.Key.Value,
        RequestId = request.Value,
        LeaseId = grant.LeaseId.ToBits(),
        Token = grant.Token.Value,
        TokenBlock = grant.TokenBlock,
        Ttl = grant.Ttl,
        ValidFor = Drift.Remaining(grant.CountedFrom, grant.ValidFor, time.Monotonic()),
        Confirmed = grant.Confirmed,
        NeedsProxyConfirm = grant.NeedsProxyConfirm,
        MayKeep = grant.MayKeep,
        OfferedAt = grant.Confirmed ? 0 : time.UnixMicroseconds(),
    };

    /// <summary>Returns the <see cref="LockRequest.RoundTrip"/>. The caller's measurement is preferred, because it does
    /// not depend on the wall clocks of two machines.</summary>
    private static TimeSpan RoundTripOf(AcquireCall call, CallArrival? arrival) =>
        call.RoundTrip > LockRequest.OverdueAfter ? call.RoundTrip
        : call.RoundTrip > TimeSpan.Zero ? TimeSpan.Zero
        : arrival?.EstimateRoundTrip(call) ?? TimeSpan.Zero;

    private sealed record ReportedBacklog(long Id, int Count) : IClientBacklog;
}
