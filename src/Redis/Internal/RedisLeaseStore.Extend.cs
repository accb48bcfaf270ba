using System.Runtime.CompilerServices;
using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Redis;

internal sealed partial class RedisLeaseStore
{
    public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect)
    {
        if (effect.Ttl == TimeSpan.Zero)
        {
            return PollToVerifyAsync(key, effect);
        }

        var wantsMorePermits = effect.PermitsInUse > 0 && effect.Permits > effect.PermitsInUse;
        return wantsMorePermits ? TakePermitsAsync(key, effect) : RenewAsync(key, effect);
    }

    private ValueTask<StoreReply> PollToVerifyAsync(LockKey key, in StoreEffect effect) =>
        effect.WaitedFor is not null && WaitQueue?.Find(_commands.NameOf(key)) is { } entry
            ? entry.Polls.RunAsync(effect, _time, poll => VerifyAsync(key, poll))
            : VerifyAsync(key, effect);

    /// <summary>Checks whether another process's lease still exists, for a local request that wants the lock.</summary>
    private ValueTask<StoreReply> VerifyAsync(LockKey key, in StoreEffect effect)
    {
        Recall(key, effect.Lease.Tag);
        return ChangeAsync(WaitQueue is { } queue && effect.WaitedFor is not null && !effect.Lease.IsOfGroup
            ? _commands.Await(key, effect, queue)
            : Extension(key, effect, MissingLeasePolicy.Refuse));
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<StoreReply> RenewAsync(LockKey key, StoreEffect effect)
    {
        var renewal = Extension(key, effect, MissingLeasePolicy.PutBack);
        if (Grace?.IsInGracePeriod(renewal.Keys[0]) != true)
        {
            // A renewal may reach a new master before this process has detected the failover.
            var reply = await ChangeAsync(renewal).ConfigureAwait(false);
            var isTooEarly = reply.Outcome == StoreOutcome.Refused
                ? await IsInGracePeriodAsync(key, Timeout).ConfigureAwait(false)
                : false;
            if (isTooEarly != true)
            {
                return isTooEarly is null ? StoreReply.Unanswered(_master.Failure) : reply;
            }
        }

        var reclaimed = await ReclaimAsync(key, effect).ConfigureAwait(false);
        return reclaimed.Outcome == StoreOutcome.Done && _options.Replicas > 0
            ? await ChangeAsync(renewal).ConfigureAwait(false)
            : reclaimed;
    }

    /// <summary>Extends a semaphore lease and asks for more permits. That is a grant, so it is not allowed in a grace
    /// period: the permits may belong to a lease that has yet to be restored. A failover may become known only after
    /// the reply.</summary>
    private async ValueTask<StoreReply> TakePermitsAsync(LockKey key, StoreEffect effect)
    {
        var inUse = effect.PermitsInUse;
        var mayTake = await IsInGracePeriodAsync(key, TimeSpan.Zero).ConfigureAwait(false) == false;
        var reply = await RenewAsync(key, mayTake ? effect : effect with { Permits = inUse }).ConfigureAwait(false);
        if (reply.Outcome != StoreOutcome.Done
            || (mayTake && await IsInGracePeriodAsync(key, Timeout).ConfigureAwait(false) == false))
        {
            return reply;
        }

        return reply with { Permits = reply.Permits > 0 ? Math.Min(reply.Permits, inUse) : inUse };
    }

    /// <summary>Restores a lease during a grace period, while no new leases are written.</summary>
    private async ValueTask<StoreReply> ReclaimAsync(LockKey key, StoreEffect effect)
    {
        var reply = await PutAsync(effect, MissingLeasePolicy.PutBack).ConfigureAwait(false);
        if (reply.Outcome != StoreOutcome.Refused)
        {
            return reply;
        }

        // The lease expired early, unless Redis has a later one: the replica's clock is ahead, or it missed renewals.
        if (reply.Refusal.Kind == StoreRefusalKind.Absent)
        {
            var placed = await PutAsync(effect, MissingLeasePolicy.Place).ConfigureAwait(false);
            return placed.Refusal.Kind == StoreRefusalKind.FenceTooLow ? reply : placed;
        }

        // A lagging replica may still have another process's lease. If its token is lower, it ended before this one.
        return reply.Refusal.Kind == StoreRefusalKind.HeldByOther
            && await AskAsync(key).ConfigureAwait(false) is { } state
            && FenceRecord.LeaseOf(state.Fence, state.Held, state.Left) is { } older
            && older.Token < effect.Token
            && await IsInGracePeriodAsync(key, Timeout).ConfigureAwait(false) == true
            ? await PutAsync(effect with { LastEnded = older.Lease }, MissingLeasePolicy.PutBack).ConfigureAwait(false)
            : reply;

        ValueTask<StoreReply> PutAsync(StoreEffect lease, MissingLeasePolicy ifMissing) =>
            ChangeAsync(Extension(key, lease, ifMissing) with { IsReclaim = true });
    }

    /// <summary>Whether the lock's server is in a grace period, or null if it does not answer in time.</summary>
    private ValueTask<bool?> IsInGracePeriodAsync(LockKey key, TimeSpan timeout) =>
        Grace?.IsInGracePeriodAsync(_commands.NameOf(key), timeout) ?? new(false);

    private LeaseCommand Extension(LockKey key, in StoreEffect effect, MissingLeasePolicy ifMissing) =>
        WaitQueue is { } queue && effect.Lease.IsOfGroup
            ? _commands.ExtendShared(key, effect, queue, ifMissing)
            : _commands.Extend(key, effect, ifMissing);
}
