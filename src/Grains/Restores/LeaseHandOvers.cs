using System.Collections.Concurrent;
using LockActors.Actors;
using LockActors.Contracts;
using LockActors.Engine;

namespace LockActors.Grains;

/// <summary>The leases that this silo has handed over, in a migration or as a standby. It dismisses the former owner of
/// each when a lock grain has claimed the lease, or when the lease has ended.</summary>
internal sealed class LeaseHandOvers(ActorTable table, IRestorePeers peers, TimeProvider time)
{
    /// <summary>How long the first check of a lease waits. The pause doubles, because a lease that did not migrate is
    /// claimed only at its holder's next renewal.</summary>
    public static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(250);

    private const int LeasesInOneCall = 1000;

    /// <summary>How many leases a round reads from the store. So few do not delay renewals.</summary>
    private const int LoadsInOneRound = 128;

    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(4);

    private readonly ConcurrentDictionary<LockActor, HandOver> _open = new();

    public void Add(LockActor former, LeftKey left)
    {
        var lease = left.Lease!;

        // The grain of a standby's key may remember an earlier state of the same lease.
        var mustConfirm = former.Activation is { IsStandby: true }
            && !former.Read(static machine => machine.HasUnclaimedLease);
        var holder = mustConfirm ? StandbyActors.ConfirmedHolderOf(left) : default;
        var message = new HandedOverLease(former.Key.Value, lease.Token.Value)
        {
            ConfirmedHolder = holder.IsNone ? null : holder.ToBits(),
            HasSeveralHolders = lease.IsReentered || lease.Lease.IsOfGroup,
        };
        _open[former] = new(former, lease, message, At: time.Monotonic());
    }

    /// <summary>Stops restoring a lease that seems to be claimed or to have ended, unless the store may have lost data
    /// meanwhile. An empty store accepts a grain's outdated memory, whose write can look like either.</summary>
    /// <param name="settledLosses"><see cref="IRestoreCoordinator.SettledLosses"/> before the claim or load.</param>
    public async Task DismissUnlessDataWasLostAsync(LockActor former, int settledLosses)
    {
        if (!await table.Coordinator!.MayBeRestoredAsync(former.Key, settledLosses).ConfigureAwait(false))
        {
            Dismiss(former);
        }
    }

    /// <summary>Checks the leases that are due.</summary>
    /// <param name="isUrgent">Whether all are due, because the silo is about to stop.</param>
    public async Task CheckAsync(bool isUrgent = false)
    {
        var now = time.Monotonic();
        foreach (var expired in Open().Where(static one => !one.Former.Restores(one.Lease.Token)))
        {
            Dismiss(expired.Former);
        }

        var due = Array.FindAll(Open(), one => isUrgent || one.DueAt <= now);
        foreach (var one in due)
        {
            one.Pause = TimeMath.Earlier(2 * one.Pause, LongestPause);
            one.DueAt = now + one.Pause;
        }

        // A silo that does not answer must not delay the answers of other silos.
        var silos = peers.All.Where(static peer => peer.IsCallable).Select(static peer => peer.Address);
        await Task.WhenAll(silos.Append(peers.Self).Select(silo => OfferAsync(silo, due)))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(due.Where(IsOpen).Shuffle().Take(LoadsInOneRound).Select(DismissIfEndedAsync))
            .ConfigureAwait(false);
    }

    /// <inheritdoc cref="ISiloRestoreGrain.ClaimAsync"/>
    public Task<HandOverClaim[]> ClaimAsync(HandedOverLease[] leases) => Task.WhenAll(leases.Select(ClaimAsync));

    private async Task<HandOverClaim> ClaimAsync(HandedOverLease lease)
    {
        if (!LockKey.TryParse(lease.Key, out var key, out _)
            || table.Find(key) is not { Activation.IsStandby: false } actor)
        {
            return HandOverClaim.None;
        }

        if (lease.ConfirmedHolder is { } holder)
        {
            var reply = await actor.ConfirmAsync(LeaseId.FromBits(holder), new Confirmation(default(RequestId)))
                .ConfigureAwait(false);
            if (reply.Outcome != RenewOutcome.Renewed && reply.Reason != EndReason.Released)
            {
                return HandOverClaim.None;
            }
        }

        var token = new FencingToken(lease.Token);
        if (!actor.Restores(token))
        {
            return HandOverClaim.None;
        }

        if (!MayLackChanges(actor, lease))
        {
            return HandOverClaim.Complete;
        }

        // The grain may remember an earlier state, or have read a replica that lacked a change.
        var hasRead = await actor.ReadStoreAsync(new()).ConfigureAwait(false);
        return hasRead && actor.Restores(token) ? HandOverClaim.FromStore : HandOverClaim.None;
    }

    /// <summary>Whether a grain may lack a holder or a renewal of a lease, because no migration has brought them.
    /// </summary>
    private bool MayLackChanges(LockActor grain, HandedOverLease lease)
    {
        var validUntil = table.Time.Monotonic() + lease.ValidFor;
        return grain.Read(machine => machine.HasLeaseWithoutMigration
            && (lease.HasSeveralHolders || !machine.Restores(new(lease.Token), validUntil)));
    }

    private async Task OfferAsync(SiloAddress silo, HandOver[] due)
    {
        foreach (var batch in due.Where(IsOpen).Chunk(LeasesInOneCall))
        {
            var leases = Array.ConvertAll(batch, one => one.MessageAt(time.Monotonic()));
            var settledLosses = table.Coordinator!.SettledLosses;
            var claims = await (silo.Equals(peers.Self) ? ClaimAsync(leases) : peers.ClaimAsync(silo, leases))
                .ConfigureAwait(false);
            await Task.WhenAll(batch.Select((one, at) => OnClaimAsync(one, claims[at], settledLosses)))
                .ConfigureAwait(false);
        }
    }

    private Task OnClaimAsync(HandOver one, HandOverClaim claim, int settledLosses)
    {
        if (claim == HandOverClaim.None)
        {
            return Task.CompletedTask;
        }

        if (claim == HandOverClaim.FromStore || one.Message.ConfirmedHolder is not null)
        {
            return DismissUnlessDataWasLostAsync(one.Former, settledLosses);
        }

        Dismiss(one.Former);
        return Task.CompletedTask;
    }

    /// <summary>A missing lease has ended if the store still has its fencing counter. Otherwise it was lost.</summary>
    private async Task DismissIfEndedAsync(HandOver one)
    {
        var settledLosses = table.Coordinator!.SettledLosses;
        var state = await table.Store.LoadAsync(one.Former.Key).ConfigureAwait(false);
        var id = one.Lease.Lease;
        if (state.IsKnown && state.Fence >= one.Lease.Token && !one.Former.MayHaveLostLease
            && !Array.Exists(state.Leases, found => found.Lease == id || found.Lease.IsSameGroup(id)))
        {
            await DismissUnlessDataWasLostAsync(one.Former, settledLosses).ConfigureAwait(false);
        }
    }

    private void Dismiss(LockActor former)
    {
        _open.TryRemove(former, out _);
        table.FormerOwners.Remove(former);
    }

    private bool IsOpen(HandOver one) => _open.ContainsKey(one.Former);

    /// <summary>Lists the hand-overs of the actors that have finished leaving.</summary>
    private HandOver[] Open() => [.. table.FormerOwners.All().Select(_open.GetValueOrDefault).OfType<HandOver>()];

    private sealed record HandOver(LockActor Former, RestoredLease Lease, HandedOverLease Message, TimeSpan At)
    {
        public TimeSpan DueAt { get; set; } = At + FirstPause;

        public TimeSpan Pause { get; set; } = FirstPause;

        public HandedOverLease MessageAt(TimeSpan now) => Message with { ValidFor = At + Lease.Left - now };
    }
}
