using LockActors.Actors;
using LockActors.Contracts;
using LockActors.Engine;
using Orleans.Runtime.Placement;

namespace LockActors.Grains;

internal sealed partial class LockGrain : IActorActivation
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

    public async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (_left is not null)
        {
            if (_silo.Table.Find(_key) is { } stale)
            {
                // This actor is stale, because another silo has served the key since.
                await _silo.Table.LeaveAsync(stale, cancellationToken);
            }

            _silo.Table.Get(_key, this).TakeOver(_left);
            _left = null;
        }
        else if (_silo.Table.Store is { IsDurable: true, PlacesUnseen: false })
        {
            // If the store does not answer now, the first call loads again. Until a load succeeds, calls are answered
            // with Unavailable.
            await _silo.Table.Get(_key, this).LoadAsync();
        }

        if (cancellationToken.IsCancellationRequested)
        {
            // Orleans does not deactivate an activation that it has abandoned, so the actor is removed here.
            if (_silo.Table.Store.IsDurable && Find() is { } unused)
            {
                await _silo.Table.LeaveAsync(unused, cancellationToken);
            }

            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Migrates the grain to another silo at once, so that waiters see a pause of only milliseconds. If no
    /// other silo can take the key, the actor stays in this process for the next activation.</summary>
    public async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        // The actor of a free key has been evicted already.
        if (Find() is not { } actor)
        {
            return;
        }

        var others = _silo.OtherSilos();
        var isStopping = reason.ReasonCode == DeactivationReasonCode.ShuttingDown;
        if (others.Count == 0 && !(isStopping && _silo.Table.Store.IsDurable))
        {
            return;
        }

        _left = await _silo.Table.LeaveAsync(actor, cancellationToken);
        if (_left is not null && others.Count > 0 && (!isStopping || _silo.Migrations.Admits(_left)))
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

    /// <summary>Sends a one-way notification to the client. A dead client is detected by its missing confirmation, or
    /// by the expiry of its lease.</summary>
    public void Push(in Answer answer)
    {
        var call = (AcquireCall)answer.Caller!;
        if (call.Observer is not { } observer)
        {
            return;
        }

        if (answer.Kind == AnswerKind.Recalled)
        {
            var lease = answer.Lease.ToBits();
            BackgroundWork.Watch(NotifyAsync(call, () => observer.OnRecalledAsync(lease)), static _ => { });
            return;
        }

        var notice = GrainMessageMapper.NoticeOf(Replies.ToGrant(answer, _key), answer.Request, _silo.Time) with
        {
            WaitedFor = call.WaitedFor,
        };
        BackgroundWork.Watch(NotifyAsync(call, () => observer.OnGrantedAsync(notice)), static _ => { });
    }

    /// <summary>Deactivates the grain. Calls in flight are still answered, and later ones reach a new
    /// activation.</summary>
    public void OnRetired() => BackgroundWork.Guard(() => this.DeactivateOnIdle(), _silo.Log.GrainWorkFailed);

    /// <summary>Notifies a caller in its own request context, not in that of the call that caused the notification.
    /// </summary>
    private static async Task NotifyAsync(AcquireCall caller, Func<ValueTask> notify)
    {
        RequestContext.Clear();
        ContextEntries.Add(caller.Context);
        await notify();
    }

    private LockActor AttachActor()
    {
        _silo.Runtime.DelayDeactivation(GrainContext, Forever);
        return _actor = _silo.Table.Get(_key, this);
    }

    /// <summary>The actor of the key, unless there is none or it belongs to a later activation.</summary>
    private LockActor? Find() =>
        _silo.Table.Find(_key) is { } actor && actor.Activation == this ? actor : null;

    private void MoveTo(SiloAddress silo) =>
        GrainContext.Migrate(new Dictionary<string, object> { [IPlacementDirector.PlacementHintKey] = silo });
}
