using System.Collections.Concurrent;
using LockActors.Actors;
using LockActors.Contracts;
using LockActors.Engine;
using LockActors.Monitoring;
using Orleans.Runtime.Placement;

namespace LockActors.Grains;

/// <summary>Owns the actors that this silo runs as a standby, without their grains. It returns their keys to the grains
/// once no silo is failing.</summary>
internal sealed class StandbyActors(
    LockGrainServices silo, PeerSilos peers, StandbyAdmission admission, StandbyReferences references) : IDisposable
{
    /// <summary>The most keys that are returned concurrently, so that renewals are not delayed.</summary>
    private const int MaxConcurrentReturns = 32;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentDictionary<LockKey, bool> _keys = new();
    private readonly LeaseEndingRelay _endings = new(peers);
    private readonly CancellationTokenSource _stopping = new();
    private bool _isWatching;

    public StandbyAdmission Admission => admission;

    /// <summary>Gets this silo's actor of a key, which may be that of its grain.</summary>
    public LockActor Get(LockKey key)
    {
        var actor = silo.Table.Get(key);
        actor.AttachIfUnattached(new Activation(key, this));
        if (actor.Activation is Activation)
        {
            actor.ForgetMendedLoss();
            _keys[key] = true;
            silo.Table.OnSiloFailed();
            if (!Interlocked.Exchange(ref _isWatching, true))
            {
                _ = BackgroundWork.Detach(() => Task.Run(WatchAsync)).Observed();
            }
        }

        return actor;
    }

    /// <inheritdoc cref="LeaseEndingRelay"/>
    public void ForwardToOtherSilos(LeaseEnding ending) => _endings.Add(ending);

    /// <summary>Applies a release or a revoke that a standby on another silo has served to this silo's actor of the
    /// key.</summary>
    public Task ApplyAsync(LeaseEnding ending) => silo.Table.Find(ending.Key) switch
    {
        null => Task.CompletedTask,
        var actor when ending.RevokedToken is { } token =>
            actor.RepeatRevokeAsync(new FencingToken(token), new RevokeNote(ending.By, ending.Reason)).AsTask(),
        var actor => actor.ReleaseAsync(ending.Lease, ending.Hold).AsTask(),
    };

    /// <summary>The standby grain of a key on this silo.</summary>
    public ILockGrain GrainOf(string key) =>
        references.Get<ILockGrain>(GrainId.Create(LockGrainTypes.StandbyType, key));

    /// <inheritdoc cref="ISiloStandbyGrain.RankActorsAsync"/>
    public byte RankOf(string text) =>
        (LockKey.TryParse(text, out var key, out _) ? silo.Table.Find(key) : null) switch
        {
            null => 0,
            { Activation: Activation } => 1,
            _ => 2,
        };

    public void Dispose() => _stopping.Cancel();

    /// <summary>Finds a confirmed holder, whose lease the grain can claim without side effects. The result is the
    /// default id if there is none.</summary>
    public static LeaseId ConfirmedHolderOf(LeftKey? left) => left switch
    {
        { Lease.Lease.IsOfGroup: false, ConfirmWithin: null } => left.Lease.Lease,
        _ => left?.Readers
            .FirstOrDefault(static one => one is { ConfirmWithin: null, HasShortRecord: false, IsDone: false })?.Lease
            ?? default,
    };

    private async Task WatchAsync()
    {
        using var timer = new PeriodicTimer(Interval, peers.Time);
        while (await timer.WaitForNextTickAsync(_stopping.Token).ConfigureAwait(false))
        {
            // A failure leaves the keys to the next attempt.
            await ReturnKeysAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ReturnKeysAsync()
    {
        if (_keys.IsEmpty && _endings.IsEmpty)
        {
            return;
        }

        await peers.Health.CheckAsync().ConfigureAwait(false);
        var relaying = _endings.SendAsync();
        if (!peers.IsAnyFailing)
        {
            await relaying.ConfigureAwait(false);
            var parallelism = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentReturns };
            await Parallel.ForEachAsync(_keys.Keys, parallelism, ReturnAsync).ConfigureAwait(false);
        }
    }

    /// <summary>Returns a key to its grain. A grain without an activation is activated on this silo, and gets the actor
    /// with its queue. Otherwise the actor stops serving, and only restores its lease after a data loss, until the
    /// grain has claimed it.</summary>
    private async ValueTask ReturnAsync(LockKey key, CancellationToken cancellationToken)
    {
        RequestContext.Set(IPlacementDirector.PlacementHintKey, peers.Self);
        if (Find(key)?.IsInUse() == true)
        {
            await CallGrainAsync(key, static grain => grain.DescribeAsync().AsTask()).ConfigureAwait(false);
        }

        _keys.TryRemove(key, out _);
        if (Find(key) is not { } actor)
        {
            return;
        }

        if (!actor.TryStopGranting())
        {
            // The waiter may have moved to the grain. Only this actor would end its lease before the TTL.
            _keys[key] = true;
            return;
        }

        var left = await silo.Table.HandOverAsync(actor, cancellationToken).ConfigureAwait(false);
        if (actor.Activation is not Activation)
        {
            // The grain has attached to the actor just now, and its next activation needs a new one.
            actor.Activation?.OnRetired();
        }

        // A lease that was only loaded may be a grant that its caller will never confirm.
        var isUnclaimed = actor.Read(static machine => machine.HasUnclaimedLease);
        if (!isUnclaimed && ConfirmedHolderOf(left) is { IsNone: false } holder)
        {
            await CallGrainAsync(key, grain => ClaimAsync(grain, holder, actor)).ConfigureAwait(false);
        }
    }

    /// <summary>Asks the grain to claim a lease. If that fails, <see cref="LeaseHandOvers"/> asks again.</summary>
    private async Task ClaimAsync(ILockGrain grain, LeaseId holder, LockActor former)
    {
        // The grain has been placed, and a call filter may expect only strings in the context.
        RequestContext.Remove(IPlacementDirector.PlacementHintKey);
        var settledLosses = silo.Restores?.SettledLosses ?? 0;
        var result = await ConfirmEncoding.SendAsync(grain, holder, hold: default, silo.Features).ConfigureAwait(false);
        if (result is { Outcome: RenewOutcome.Renewed } && silo.Restores is { } restores)
        {
            await restores.HandOvers.DismissUnlessDataWasLostAsync(former, settledLosses).ConfigureAwait(false);
        }
    }

    private async Task CallGrainAsync(LockKey key, Func<ILockGrain, Task> call)
    {
        try
        {
            await call(silo.Locks.Of(key.Value)).ConfigureAwait(false);
        }
        catch (Exception error) when (!GrainCallErrors.IsOutage(error))
        {
            // A call filter needs a caller's context. The grain gets the lease through calls that no filter sees.
        }
    }

    private LockActor? Find(LockKey key) => silo.Table.Find(key) is { Activation: Activation } actor ? actor : null;

    private void Push(in Answer answer, LockKey key) => ObserverNotifier.Push(answer, key, silo.Time);

    private sealed class Activation(LockKey key, StandbyActors owner) : IActorActivation
    {
        public bool IsStandby => true;

        public bool MayGrant => owner.Admission.MayGrant;

        public void Push(in Answer answer) => owner.Push(answer, key);

        public void OnRetired()
        {
            // A call may have created the key's next actor already.
            owner._keys.TryRemove(key, out _);
            if (owner.Find(key) is not null)
            {
                owner._keys[key] = true;
            }
        }
    }
}
