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

    /// <summary>What an actor that served a call keeps its grain for, unless it retires: no end that any lease sees.
    /// Renewals come without a message, and the runtime would take the grain for idle.</summary>
    private static readonly TimeSpan Forever = TimeSpan.FromDays(365);

    /// <summary>What came along from another silo, and later what goes along to the next.</summary>
    private LeftKey? _left;

    public async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (_left is not null)
        {
            if (_silo.Table.Find(_key) is { } stayed)
            {
                // Another silo has served the key since.
                await _silo.Table.LeaveAsync(stayed, cancellationToken);
            }

            _silo.Table.Get(_key, this).TakeOver(_left);
            _left = null;
        }
        else if (_silo.Table.Store is { IsDurable: true, PlacesUnseen: false })
        {
            // A store that does not answer now is asked again by the first call; until then calls are answered
            // Unavailable.
            await _silo.Table.Get(_key, this).LoadAsync();
        }

        if (cancellationToken.IsCancellationRequested)
        {
            // An activation that the runtime gave up meanwhile is never told to go.
            if (_silo.Table.Store.IsDurable && Find() is { } unused)
            {
                await _silo.Table.LeaveAsync(unused, cancellationToken);
            }

            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>The actor goes on at another silo, which is told at once: waiters notice a pause of some
    /// milliseconds. It stays where no other silo can take the key: the next activation finds it, or it is served no
    /// more.</summary>
    public async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        // A key that is free has none any more.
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
        if (_left is not null && others.Count > 0)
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
            _left = LeftKeyOf58d0167.Read(rehydrationContext);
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

    /// <summary>One way: it does not wait for the client, and a client that is gone is found out by the missing
    /// confirmation, or by the end of its lease.</summary>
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
            BackgroundWork.Run(() => observer.OnRecalledAsync(lease).AsTask(), static _ => { });
            return;
        }

        var notice = GrainMessageMapper.NoticeOf(Replies.ToGrant(answer, _key), answer.Request, _silo.Time);
        BackgroundWork.Run(
            () => observer.OnGrantedAsync(notice with { WaitedFor = call.WaitedFor }).AsTask(), static _ => { });
    }

    /// <summary>Calls that are on their way are answered; the next ones reach a new activation.</summary>
    public void OnRetired() => BackgroundWork.Guard(() => this.DeactivateOnIdle(), _silo.Log.GrainWorkFailed);

    private LockActor Meet()
    {
        _silo.Runtime.DelayDeactivation(GrainContext, Forever);
        return _actor = _silo.Table.Get(_key, this);
    }

    /// <summary>The actor of the key, if there is one and no later activation has it.</summary>
    private LockActor? Find() =>
        _silo.Table.Find(_key) is { } actor && actor.Address == this ? actor : null;

    private void MoveTo(SiloAddress silo) =>
        GrainContext.Migrate(new Dictionary<string, object> { [IPlacementDirector.PlacementHintKey] = silo });
}
