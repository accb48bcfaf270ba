using System.Text.Json;
using LockActors.Actors;
using LockActors.Contracts;
using LockActors.Monitoring;
using Orleans.Concurrency;
using Orleans.Placement;

namespace LockActors.Grains;

/// <summary>The grain of one lock key. Its activation owns the lease, the fencing tokens, the wait queue and the
/// timers, in a <see cref="LockActor"/>. This class converts grain calls to the actor's commands.</summary>
/// <remarks>The grain is reentrant, because the actor serializes its own turns. A call that waits for the lease store
/// does not block other calls.</remarks>
[HostedGrainType(LockGrainTypes.Lock)]
[Reentrant]
[Immovable]
[PreferLocalByDefault]
[SecondRows]
internal sealed partial class LockGrain : IGrainBase, ILockGrain, ILockWaitsGrain, IGrainMigrationParticipant
{
    private static readonly RenewResult Lost = new() { Outcome = RenewOutcome.Lost, Reason = EndReason.Lost };

    private static readonly AcquireResult Superseded =
        new() { Outcome = LockOutcome.Unavailable, Message = MembershipWatch.SupersededCause };

    private readonly LockGrainServices _silo;
    private readonly LockKey _key;
    private readonly string? _keyError;
    private LockActor? _actor;

    public LockGrain(IGrainContext context, LockGrainServices silo)
    {
        GrainContext = context;
        _silo = silo;
        LockKey.TryParse(context.GrainId.Key.ToString(), out _key, out _keyError);
    }

    public IGrainContext GrainContext { get; }

    /// <summary>The actor of the key. If it was evicted while the grain is still active, a new one is
    /// created.</summary>
    private LockActor Actor => _actor is { IsRetired: false } here ? here : AttachActor();

    public ValueTask<AcquireResult> AcquireAsync(AcquireCall call)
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

        if (!GrainMessageMapper.TryRead(call, out var request, out var violation)
            || (violation = _silo.Table.Limits.Check(_key, request)) is not null)
        {
            _silo.Table.Outcomes.RecordRejection(_key, call.Ttl, violation);
            Actor.ReportIdle();
            return new(GrainMessageMapper.Reject(violation));
        }

        // The first call, which has no observer, may arrive late. The grant must still be pushed.
        if ((call.Observer ?? (Actor.CallerOf(request.Id) as AcquireCall)?.Observer) is { } observer)
        {
            request = request with { Caller = call with { Observer = observer } };
        }

        return ActorAcquire.RunAsync(Actor, request, _silo.Time);
    }

    public async ValueTask<RenewResult> ConfirmAsync(Guid leaseId) =>
        IsSuperseded() ? Lost : GrainMessageMapper.Of(await Actor.ConfirmAsync(LeaseId.FromBits(leaseId)), _silo.Time);

    public async ValueTask<RenewResult> RenewAsync(Guid leaseId, TimeSpan ttl)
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
        return GrainMessageMapper.Of(reply, _silo.Time);
    }

    [Obsolete("Use RenewAsync.")]
    public ValueTask<RenewResult> ReclaimAsync(ClaimCall claim) => RenewAsync(claim.LeaseId, claim.Ttl);

    public ValueTask<ReleaseResult> ReleaseAsync(Guid leaseId, Guid? requestId) => Actor.ReleaseAsync(
        LeaseId.FromBits(leaseId),
        requestId is { } id ? new RequestId(id) : null,
        static (in answer, _) => GrainMessageMapper.Of(Replies.ToRelease(answer)));

    public ValueTask<CancelOutcome> CancelAsync(Guid requestId)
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

        return TimedOutCancelEncoding.IsTimeoutOf(requestId) ? Actor.TimeOutAsync(request) : Actor.CancelAsync(request);
    }

    public ValueTask DetachAsync(Guid requestId, long ask)
    {
        // Ignored if the client has made another call since.
        var request = new RequestId(requestId);
        if (ask != 0 && Actor.CallerOf(request) is AcquireCall last && last.Ask == ask)
        {
            Actor.Detach(request);
        }

        Actor.ReportIdle();
        return ValueTask.CompletedTask;
    }

    public ValueTask<RevokeOutcome> RevokeAsync(long? token, string? by, string? reason) =>
        Actor.RevokeAsync(token is { } value ? new FencingToken(value) : null, new RevokeNote(by, reason));

    public ValueTask<byte[]> ActivityAsync()
    {
        Actor.ReportIdle();
        return new(JsonSerializer.SerializeToUtf8Bytes(
            _silo.Table.Monitor.Activity(_key, Actor), MonitorJson.Default.LockActivity));
    }

    public ValueTask NoteAsync(Guid leaseId, AwaitedView awaited, TimeSpan memory)
    {
        Actor.NoteAwaited(LeaseId.FromBits(leaseId), awaited.ToLock(), memory);
        Actor.ReportIdle();
        return ValueTask.CompletedTask;
    }

    public ValueTask<BlockerView[]> BlockersOfAsync(Guid requestId, string request)
    {
        var blockers = Actor.BlockersOf(new RequestId(requestId), request);
        Actor.ReportIdle();
        return new([.. blockers.Select(BlockerView.Of)]);
    }

    public async ValueTask<LockView?> DescribeAsync()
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
