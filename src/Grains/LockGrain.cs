using LockActors.Actors;
using LockActors.Contracts;
using LockActors.Engine;
using Orleans.Concurrency;
using Orleans.Placement;
using Orleans.Runtime.Placement;

namespace LockActors.Grains;

/// <summary>The grain of one lock key. Its <see cref="LockActor"/> runs a <see cref="LockMachine"/>, which holds what
/// the activation owns:
/// <list type="bullet">
/// <item>the <see cref="Lease"/> and its <see cref="Holders"/>, which it writes to the lease store;</item>
/// <item>the fencing tokens, from a <see cref="FencingTokenSource"/>;</item>
/// <item>the FIFO <see cref="WaiterQueue"/>;</item>
/// <item>the timers of expiries, confirmations and waits, as one <see cref="Decision.Deadline"/>.</item>
/// </list>
/// This class activates and migrates that state. <see cref="LockGrainBase"/> validates each call and passes it to the
/// actor, for this grain and for its <see cref="LockStandbyGrain"/>.</summary>
/// <remarks>The grain is reentrant, because the actor serializes its own turns. A call that waits for the lease store
/// does not block other calls.</remarks>
[HostedGrainType(LockGrainTypes.Lock)]
[Reentrant]
[Immovable]
[PreferLocalByDefault]
[SecondRows]
[StoredHolds]
[TextEntries]
internal sealed class LockGrain(IGrainContext context, LockGrainServices services)
    : LockGrainBase(context, services), IGrainBase, IGrainMigrationParticipant, IActorActivation
{
    private const string LeftEntry = "lockactors.left";
    private const string WaitingEntry = "lockactors.waiting";
    private const string WaitedEntry = "lockactors.waited";
    private const string KeeperEntry = "lockactors.keeper";

    /// <summary>How long the activation is kept from idle collection. Batched renewals reach the actor without a grain
    /// call, so Orleans would consider the grain idle. The grain deactivates itself when its actor is
    /// evicted.</summary>
    private static readonly TimeSpan Forever = TimeSpan.FromDays(365);

    /// <summary>The migration state: the one that was received until activation, and the one to send after
    /// deactivation.</summary>
    private LeftKey? _left;

    private LockActor? _actor;

    /// <summary>The actor of the key. If it was evicted while the grain is still active, a new one is
    /// created.</summary>
    protected override LockActor Actor => _actor is { IsRetired: false } here ? here : AttachActor();

    public async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (_left is not null)
        {
            if (Silo.Table.Find(Key) is { } previous)
            {
                // As a standby, this actor may have granted a later lease than the one that has migrated.
                await Silo.Table.HandOverAsync(previous, cancellationToken);
            }

            Silo.Table.Get(Key, this).TakeOver(_left);
            _left = null;
        }
        else if (Silo.Table.Store is { IsDurable: true, PlacesUnseen: false })
        {
            // If the store does not answer now, the first call loads again. Until a load succeeds, calls are answered
            // with Unavailable.
            await Silo.Table.Get(Key, this).PreloadAsync();
        }

        if (cancellationToken.IsCancellationRequested)
        {
            // Orleans does not deactivate an activation that it has abandoned, so the actor is removed here.
            if (Silo.Table.Store.IsDurable && Find() is { } unused)
            {
                await Silo.Table.HandOverAsync(unused, cancellationToken);
            }

            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Migrates the grain to another silo at once, so that waiters see a pause of only milliseconds. If no
    /// other silo can take the key, the actor stays in this process for the next activation.</summary>
    public async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        var isStopping = reason.ReasonCode == DeactivationReasonCode.ShuttingDown;
        if (!isStopping && Find() is not null)
        {
            // Orleans would hold every call of the key until a migration to a silent silo has timed out. It does not
            // wait for the grains of a silo that shuts down.
            await Silo.CheckMigrationTargetsAsync(cancellationToken);
        }

        // The actor of a free key has been evicted already.
        if (Find() is not { } actor)
        {
            return;
        }

        var others = Silo.MigrationTargets();
        others = others.Count == 0 && isStopping ? Silo.OtherSilos() : others;
        if (others.Count == 0 && !(isStopping && Silo.Table.Store.IsDurable))
        {
            return;
        }

        _left = await Silo.Table.HandOverAsync(actor, cancellationToken);
        if (_left is not null && others.Count > 0 && (!isStopping || Silo.Migrations.Admits(_left)))
        {
            MoveTo(others[Random.Shared.Next(others.Count)]);
        }
    }

    public void OnDehydrate(IDehydrationContext dehydrationContext)
    {
        if (_left is null)
        {
            return;
        }

        dehydrationContext.AddBytes(LeftEntry, LeftKeyJson.ToBytes(_left));
        var calls = _left.Waiting.Select(static request => (AcquireCall)request.Caller!).ToArray();
        var waited = _left.Waiting.Select(static request => request.WaitedFor).ToArray();
        if (!dehydrationContext.TryAddValue(WaitingEntry, calls)
            || !dehydrationContext.TryAddValue(WaitedEntry, waited))
        {
            throw new InvariantViolationException("waiting calls can be written");
        }

        if (_left.Keeper is AcquireCall keeper)
        {
            dehydrationContext.TryAddValue(KeeperEntry, keeper);
        }
    }

    public void OnRehydrate(IRehydrationContext rehydrationContext)
    {
        if (!rehydrationContext.TryGetBytes(LeftEntry, out var bytes))
        {
            _left = LegacyMigrationStateReader.Read(rehydrationContext);
            return;
        }

        rehydrationContext.TryGetValue<AcquireCall[]>(WaitingEntry, out var calls);
        rehydrationContext.TryGetValue<TimeSpan[]>(WaitedEntry, out var waited);
        rehydrationContext.TryGetValue<AcquireCall>(KeeperEntry, out var keeper);
        _left = LeftKeyJson.FromBytes(bytes) with
        {
            Waiting = [.. GrainMessageMapper.Read(calls ?? [], waited ?? [])],
            Keeper = keeper,
        };
    }

    public void Push(in Answer answer) => ObserverNotifier.Push(answer, Key, Silo.Time);

    /// <summary>Deactivates the grain. Calls in flight are still answered, and later ones reach a new
    /// activation.</summary>
    public void OnRetired() => BackgroundWork.Guard(() => this.DeactivateOnIdle(), Silo.Log.GrainWorkFailed);

    // These overrides add nothing. They exist because an application's call filter may select the methods of a lock by
    // the class that declares them.
    public override ValueTask<AcquireResult> AcquireAsync(AcquireCall call) => base.AcquireAsync(call);

    public override ValueTask<RenewResult> ConfirmAsync(Guid leaseId) => base.ConfirmAsync(leaseId);

    public override ValueTask<RenewResult> RenewAsync(Guid leaseId, TimeSpan ttl) => base.RenewAsync(leaseId, ttl);

    [Obsolete("Use RenewAsync.")]
    public override ValueTask<RenewResult> ReclaimAsync(ClaimCall claim) => base.ReclaimAsync(claim);

    public override ValueTask<ReleaseResult> ReleaseAsync(Guid leaseId, Guid? requestId) =>
        base.ReleaseAsync(leaseId, requestId);

    public override ValueTask<CancelOutcome> CancelAsync(Guid requestId) => base.CancelAsync(requestId);

    public override ValueTask DetachAsync(Guid requestId, long ask) => base.DetachAsync(requestId, ask);

    public override ValueTask<RevokeOutcome> RevokeAsync(long? token, string? by, string? reason) =>
        base.RevokeAsync(token, by, reason);

    public override ValueTask<byte[]> ActivityAsync() => base.ActivityAsync();

    public override ValueTask NoteAsync(Guid leaseId, AwaitedView awaited, TimeSpan memory) =>
        base.NoteAsync(leaseId, awaited, memory);

    public override ValueTask<BlockerView[]> BlockersOfAsync(Guid requestId, string request) =>
        base.BlockersOfAsync(requestId, request);

    public override ValueTask<LockView?> DescribeAsync() => base.DescribeAsync();

    private LockActor AttachActor()
    {
        Silo.Runtime.DelayDeactivation(GrainContext, Forever);
        return _actor = Silo.Table.Get(Key, this);
    }

    /// <summary>The actor of the key, unless there is none or it belongs to a later activation.</summary>
    private LockActor? Find() =>
        Silo.Table.Find(Key) is { } actor && actor.Activation == this ? actor : null;

    private void MoveTo(SiloAddress silo) =>
        GrainContext.Migrate(new Dictionary<string, object> { [IPlacementDirector.PlacementHintKey] = silo });
}
