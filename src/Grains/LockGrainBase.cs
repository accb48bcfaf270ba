using System.Text.Json;
using LockActors.Actors;
using LockActors.Contracts;
using LockActors.Engine;
using LockActors.Monitoring;

namespace LockActors.Grains;

/// <summary>Validates the calls of a lock grain or its standby, and converts them to the commands of a
/// <see cref="LockActor"/>.</summary>
internal abstract class LockGrainBase : IGrainBase, ILockGrain, ILockWaitsGrain
{
    private static readonly RenewResult Lost = new() { Outcome = RenewOutcome.Lost, Reason = EndReason.Lost };

    private static readonly AcquireResult Superseded =
        new() { Outcome = LockOutcome.Unavailable, Message = MembershipWatch.SupersededCause };

    private static readonly AcquireResult Abandoned =
        new() { Outcome = LockOutcome.Unavailable, Message = "its caller has disconnected" };

    private readonly LockGrainServices _silo;
    private readonly LockKey _key;
    private readonly string? _keyError;

    protected LockGrainBase(IGrainContext context, LockGrainServices silo)
    {
        GrainContext = context;
        _silo = silo;
        LockKey.TryParse(context.GrainId.Key.ToString(), out _key, out _keyError);
    }

    public IGrainContext GrainContext { get; }

    protected LockGrainServices Silo => _silo;

    protected LockKey Key => _key;

    protected abstract LockActor Actor { get; }

    public virtual ValueTask<AcquireResult> AcquireAsync(AcquireCall call)
    {
        if (_keyError is not null)
        {
            this.DeactivateOnIdle();
            return new(GrainMessageMapper.Reject(new LimitViolation("key", _keyError)));
        }

        if (IsSuperseded())
        {
            return new(Superseded);
        }

        if (!GrainMessageMapper.TryRead(call, out var request, out var violation, _silo.ArrivalOf(call))
            || (violation = _silo.Table.Limits.Check(_key, request)) is not null)
        {
            _silo.Table.Outcomes.RecordRejection(_key, call.Ttl, violation);
            Actor.ReportIdle();
            return new(GrainMessageMapper.Reject(violation));
        }

        // A proxy gives each call of its caller a new Ask, which other callers need not do.
        if (request.IsProxied && _silo.Disconnected.Contains(call.Ask))
        {
            Actor.ReportIdle();
            return new(Abandoned);
        }

        // The first call, which has no observer, may arrive late. The grant must still be pushed.
        if ((call.Observer ?? (Actor.CallerOf(request.Id) as AcquireCall)?.Observer) is { } observer)
        {
            request = request with { Caller = call with { Observer = observer } };
        }

        if (request.Wait == TimeSpan.Zero && ServedElsewhereEncoding.IsMarked(call.RequestId))
        {
            request = request with { IsServedElsewhere = true };
        }

        if (Actor.Activation is { IsStandby: true })
        {
            request = request with { Standby = StandbyKind.Plain };
        }

        if (request.AlwaysConfirms && request.Hold < LockRequest.OverdueAfter && MayBeLastPoll(call, request)
            && Actor.Read(static machine => machine.AwaitsRestore))
        {
            // A standby's first call finds the key unloaded, and must not answer "queued" for a free lock.
            request = request with { Hold = LockRequest.OverdueAfter };
        }

        return ActorAcquire.RunAsync(Actor, request, call, _silo);
    }

    public virtual async ValueTask<RenewResult> ConfirmAsync(Guid leaseId) => IsSuperseded()
        ? Lost
        : GrainMessageMapper.Of(
            await Actor.ConfirmAsync(LeaseId.FromBits(leaseId), new Confirmation(ConfirmEncoding.Hold)), _silo.Time);

    public virtual async ValueTask<RenewResult> RenewAsync(Guid leaseId, TimeSpan ttl)
    {
        if (IsSuperseded())
        {
            return Lost;
        }

        var lease = LeaseId.FromBits(leaseId);
        if (LetExpireEncoding.TryRead(ttl, out var hold))
        {
            return LetExpireEncoding.ResultOf(await Actor.LetExpireAsync(lease, hold));
        }

        var resume = ResumeEncoding.Read(lease, ttl);
        if ((resume?.Check(_silo.Table.Limits) ?? _silo.Table.Limits.CheckRenewal(ttl)) is { } violation)
        {
            Actor.ReportIdle();
            return GrainMessageMapper.RejectRenewal(violation);
        }

        var reply = resume is null ? await Actor.RenewAsync(lease, ttl) : await Actor.ResumeAsync(resume);
        return GrainMessageMapper.Of(reply, _silo.Time, _silo.RenewalAddress);
    }

    [Obsolete("Use RenewAsync.")]
    public virtual ValueTask<RenewResult> ReclaimAsync(ClaimCall claim) => RenewAsync(claim.LeaseId, claim.Ttl);

    public virtual ValueTask<ReleaseResult> ReleaseAsync(Guid leaseId, Guid? requestId)
    {
        var lease = LeaseId.FromBits(leaseId);
        RequestId? hold = requestId is { } id ? new(id) : null;
        return _silo.Releases?.ReleaseAsync(Actor, lease, hold)
            ?? Actor.ReleaseAsync(
                lease, hold, static (in answer, _) => GrainMessageMapper.Of(Replies.ToRelease(answer)));
    }

    public virtual ValueTask<CancelOutcome> CancelAsync(Guid requestId)
    {
        var request = new RequestId(requestId);
        if (request.IsNone)
        {
            if (_keyError is null && CallerSummaryEncoding.Current is { } summary)
            {
                _silo.Table.Outcomes.Record(_key, summary);
            }

            Actor.ReportIdle();
            return new(CancelOutcome.Unknown);
        }

        return Actor.CancelBecauseAsync(request, TimedOutCancelEncoding.ReasonOf(requestId));
    }

    public virtual ValueTask DetachAsync(Guid requestId, long ask)
    {
        // Ignored if the client has made another call since.
        var request = new RequestId(requestId);
        var last = Actor.CallerOf(request) as AcquireCall;
        var isServed = ask != 0 && !request.IsNone && ServedElsewhereEncoding.IsMarked(requestId);
        if (isServed)
        {
            _silo.ServedElsewhere.TryAdd(ask);
        }
        else if (ask != 0)
        {
            _silo.Disconnected.TryAdd(ask);
        }

        if (isServed && (last is null || last.Ask == ask))
        {
            Actor.DetachServed(request);
        }
        else if (ask != 0 && last?.Ask == ask)
        {
            Actor.Detach(request);
        }

        Actor.ReportIdle();
        return ValueTask.CompletedTask;
    }

    public virtual ValueTask<RevokeOutcome> RevokeAsync(long? token, string? by, string? reason) =>
        Actor.RevokeAsync(token is { } value ? new FencingToken(value) : null, new RevokeNote(by, reason));

    public virtual ValueTask<byte[]> ActivityAsync()
    {
        Actor.ReportIdle();
        return new(JsonSerializer.SerializeToUtf8Bytes(
            _silo.Table.Monitor.Activity(_key, Actor), MonitorJson.Default.LockActivity));
    }

    public virtual ValueTask NoteAsync(Guid leaseId, AwaitedView awaited, TimeSpan memory)
    {
        Actor.NoteAwaited(LeaseId.FromBits(leaseId), awaited.ToLock(), memory);
        Actor.ReportIdle();
        return ValueTask.CompletedTask;
    }

    public virtual ValueTask<BlockerView[]> BlockersOfAsync(Guid requestId, string request)
    {
        var blockers = Actor.BlockersOf(new RequestId(requestId), request);
        Actor.ReportIdle();
        return new([.. blockers.Select(BlockerView.Of)]);
    }

    public virtual async ValueTask<LockView?> DescribeAsync()
    {
        if (IsSuperseded())
        {
            throw new OrleansException(MembershipWatch.SupersededCause);
        }

        var found = await Actor.DescribeAsync();
        Actor.ReportIdle();
        return found is null
            ? null
            : LockView.Of(found with { Member = GrainContext.Address.SiloAddress?.ToString() });
    }

    /// <summary>Whether the wait of a request may be over before its caller can poll again: because its calls are slow,
    /// or because a late call, a resent one or earlier ones have used up that time.</summary>
    private static bool MayBeLastPoll(AcquireCall call, LockRequest request)
    {
        var isDelayed = request.IsOverdue || call.ResentAfter > TimeSpan.Zero || call.WaitedFor > TimeSpan.Zero;
        var isNearlyOver = call.Wait > TimeSpan.Zero
            && call.Wait - call.WaitedFor <= call.ResentAfter + LockRequest.OverdueAfter;
        return request.RoundTrip > TimeSpan.Zero || (isDelayed && isNearlyOver);
    }

    /// <summary>Whether a call must be refused, because another silo may be granting the same locks. Holders can still
    /// release, and waiters leave.</summary>
    private bool IsSuperseded()
    {
        if (!_silo.IsSuperseded)
        {
            return false;
        }

        Actor.ReportIdle();
        return true;
    }
}
