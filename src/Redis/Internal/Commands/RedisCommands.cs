using LockActors.Engine;
using LockActors.Redis.Scripts;
using StackExchange.Redis;
using Arg = LockActors.Redis.Scripts.VerbArgument;

namespace LockActors.Redis;

/// <summary>Encodes the operations of a lease store as commands for the lease script.</summary>
internal sealed class RedisCommands(RedisLeaseOptions options)
{
    private readonly RedisKeys _keys = new(options.KeyPrefix);

    public string NameOf(LockKey key) => _keys.NameOf(key);

    /// <summary>Writes a lease, or replaces the one that the effect names. The old lease may be missing, because the
    /// actor that released it knows that it is not held.</summary>
    public LeaseCommand Place(LockKey key, in StoreEffect effect) => effect.Old.IsNone && !options.ShortFences
        ? Placing(key, effect, ArgumentsOfNewLease(LeaseVerbs.PlaceNew, key, effect))
        : Placing(key, effect, ArgumentsOfPlace(LeaseVerbs.Place, key, effect));

    /// <summary>Extends a lease, or checks that it exists.</summary>
    /// <param name="isReclaim">Whether it restores the lease in a grace period.</param>
    public LeaseCommand Extend(LockKey key, in StoreEffect effect, MissingLeasePolicy ifMissing, bool isReclaim = false)
    {
        var arguments = ArgumentsOfExtend(LeaseVerbs.Extend, effect, ifMissing, isReclaim);
        arguments[Arg.Epoch] = EpochOf(effect.OldEpoch, effect.KnownHolds);
        return Extending(key, effect, ifMissing, arguments);
    }

    /// <summary>Removes a lease on the conditions of an effect.</summary>
    public LeaseCommand Remove(LockKey key, in StoreEffect effect) =>
        Remove(key, effect.Lease, effect.OldLeftAtMost, epoch: effect.OldEpoch, holds: effect.KnownHolds);

    /// <summary>Removes a lease. A master without a vote runs this too.</summary>
    /// <param name="leftAtMost">The most time that the lease may have left.</param>
    /// <param name="lastToken">The last token of the write to undo, so that a later write of the same lease stays.
    /// Default: any.</param>
    /// <param name="epoch">The epoch that the lease must have. Default: 0, for any.</param>
    /// <param name="holds">See <see cref="StoreEffect.KnownHolds"/>.</param>
    public LeaseCommand Remove(
        LockKey key,
        LeaseId lease,
        TimeSpan leftAtMost,
        long lastToken = VerbArguments.Any,
        int epoch = 0,
        RequestId[]? holds = null)
    {
        VerbArguments arguments = new(LeaseVerbs.Remove)
        {
            [Arg.Lease] = ValueOf(lease),
            [Arg.MostLeft] = LeftAtMost(leftAtMost),
            [Arg.Last] = lastToken,
            [Arg.Epoch] = EpochOf(epoch, holds),
        };
        var isUnconditional =
            leftAtMost == TimeSpan.MaxValue && lastToken == VerbArguments.Any && epoch == VerbArguments.AnyEpoch;
        return Command(key, arguments, lease, superseded: isUnconditional ? lease : default);
    }

    /// <summary>Writes a lease like <see cref="Place"/> if no other process has waited longer, and otherwise enters the
    /// wait queue.</summary>
    public LeaseCommand Queue(LockKey key, in StoreEffect effect, SharedWaitQueue queue)
    {
        var isShared = effect.Lease.IsOfGroup || effect.Old.IsOfGroup;
        var arguments = ArgumentsOfPlace(LeaseVerbs.Queue, key, effect);
        arguments[Arg.Limit] = isShared ? LimitOf(effect) : VerbArguments.NotShared;
        arguments[Arg.Quotas] = Quotas(effect);
        arguments[Arg.Ticket] = queue.Ticket;
        arguments[Arg.Waited] = Waited(effect);
        arguments[Arg.Channel] = queue.Channel;
        return Placing(key, effect, arguments);
    }

    /// <summary>Checks that a lease exists, and enters the wait queue.</summary>
    public LeaseCommand Await(LockKey key, in StoreEffect effect, SharedWaitQueue queue)
    {
        var arguments = ArgumentsOfExtend(LeaseVerbs.Await, effect, MissingLeasePolicy.Refuse);
        arguments[Arg.Ticket] = queue.Ticket;
        arguments[Arg.Waited] = Waited(effect);
        return Extending(key, effect, MissingLeasePolicy.Refuse, arguments);
    }

    /// <summary>Removes a lease, and reserves the lock for the first process in the wait queue.</summary>
    public LeaseCommand PassOn(LockKey key, in StoreEffect effect, SharedWaitQueue queue)
    {
        VerbArguments arguments = new(LeaseVerbs.PassOn)
        {
            [Arg.Lease] = ValueOf(effect.Lease),
            [Arg.MostLeft] = effect is { WithOthers: true, Lease.IsOfGroup: true }
                ? VerbArguments.AllLeases
                : LeftAtMost(effect.OldLeftAtMost),
            [Arg.Channel] = queue.Channel,
        };
        return Command(key, arguments, effect.Lease);
    }

    /// <summary>Removes a released lease that has a <see cref="StoreEffect.UnsharedEpoch"/>.</summary>
    public LeaseCommand Release(LockKey key, in StoreEffect effect, SharedWaitQueue? queue = null)
    {
        VerbArguments arguments = new(LeaseVerbs.Release)
        {
            [Arg.Lease] = ValueOf(effect.Lease),
            [Arg.Unshared] = effect.UnsharedEpoch,
            [Arg.MostLeft] = LeftAtMost(effect.OldLeftAtMost),
            [Arg.Epoch] = EpochOf(effect.OldEpoch, effect.KnownHolds),
            [Arg.Channel] = queue?.Channel ?? RedisValue.EmptyString,
        };
        return Command(key, arguments, effect.Lease, superseded: effect.Lease);
    }

    /// <summary>Revokes a lease, and all that share its lock.</summary>
    public LeaseCommand Revoke(LockKey key, in StoreEffect effect, SharedWaitQueue? queue = null)
    {
        VerbArguments arguments = new(LeaseVerbs.Revoke)
        {
            [Arg.Lease] = ValueOf(effect.Lease),
            [Arg.First] = effect.Token.Value,
            [Arg.Retention] = Retention(effect),
            [Arg.Channel] = queue?.Channel ?? RedisValue.EmptyString,
        };
        return Command(key, arguments, effect.Lease, superseded: effect.Lease);
    }

    /// <summary>Copies a lease to a master of a quorum, unless the lock has changed there.</summary>
    /// <param name="seen">What the master had before the other masters were read.</param>
    /// <param name="wanted">What a majority has.</param>
    public LeaseCommand Repair(
        LockKey key, LeaseId lease, MasterState seen, MasterState wanted, JournalReading? journal) =>
        Command(key, new(LeaseVerbs.Repair)
        {
            [Arg.Lease] = ValueOf(lease),
            [Arg.Ttl] = Milliseconds(wanted.Left),
            [Arg.Record] = wanted.Fence,
            [Arg.Retention] = Milliseconds(options.FenceRetention + wanted.Left),
            [Arg.Seen] = seen.Held,
            [Arg.SeenFence] = seen.Fence,
            [Arg.Journal] = journal?.Text ?? "",
            [Arg.Version] = journal?.Version ?? 0,
            [Arg.Early] = (long)(journal?.Early.TotalMilliseconds ?? 0),
        });

    /// <summary>Extends a shared lease, or checks that it exists.</summary>
    /// <param name="isReclaim">Whether it restores the lease in a grace period.</param>
    public LeaseCommand ExtendShared(
        LockKey key, in StoreEffect effect, SharedWaitQueue queue, MissingLeasePolicy ifMissing, bool isReclaim = false)
    {
        var arguments = ArgumentsOfExtend(LeaseVerbs.ExtendShared, effect, ifMissing, isReclaim);
        arguments[Arg.Ticket] = queue.Ticket;
        arguments[Arg.Channel] = queue.Channel;
        arguments[Arg.Limit] = LimitOf(effect);
        arguments[Arg.Quotas] = Quotas(effect);
        arguments[Arg.InUse] = isReclaim ? effect.PermitsInUse : 0;
        arguments[Arg.Shortens] = effect.Shortens ? 1 : 0;
        arguments[Arg.HoldersLimit] = effect.HoldersLimit;
        return Extending(key, effect, ifMissing, arguments);
    }

    /// <summary>Asks the process that caches a lease to return it.</summary>
    /// <param name="channel">The <see cref="ChannelListener.PrefixOfNames"/>.</param>
    public LeaseCommand Recall(LockKey key, CacheTag lease, RedisValue channel) =>
        Command(key, new(LeaseVerbs.Recall)
        {
            [Arg.Channel] = channel,
            [Arg.Address] = (int)lease.Address,
            [Arg.Key] = key.Value,
        });

    /// <summary>Notes that a process wants a lock, or with a TTL of zero reads whether another one does.</summary>
    public LeaseCommand Demand(LockKey key, string process, TimeSpan ttl) =>
        Command(key, new(LeaseVerbs.Demand) { [Arg.Process] = process, [Arg.Ttl] = (long)ttl.TotalMilliseconds });

    /// <summary>Leaves the wait queue.</summary>
    public LeaseCommand Leave(LockKey key, SharedWaitQueue queue) =>
        Command(key, new(LeaseVerbs.Leave) { [Arg.Ticket] = queue.Ticket, [Arg.Channel] = queue.Channel });

    /// <summary>Removes a key that lasts longer than any lease can.</summary>
    /// <param name="longest">The most time that a lease can have left.</param>
    /// <param name="seen">The only value to remove, or empty for any.</param>
    public LeaseCommand RemoveOverlong(LockKey key, TimeSpan longest, string seen) =>
        Command(key, new(LeaseVerbs.RemoveOverlong) { [Arg.Longest] = Milliseconds(longest), [Arg.Seen] = seen });

    /// <summary>Reads the state of a lock.</summary>
    public LeaseCommand Load(LockKey key) => Command(key, new(LeaseVerbs.Load));

    private LeaseCommand Command(
        LockKey key, VerbArguments arguments, LeaseId lease = default, LeaseId superseded = default) =>
        new(arguments.Verb, key, KeysOf(arguments.Verb, key), arguments.Complete())
        {
            Lease = lease,
            Superseded = superseded,
        };

    private LeaseCommand Extending(
        LockKey key, in StoreEffect effect, MissingLeasePolicy ifMissing, VerbArguments arguments) =>
        Command(key, arguments, ifMissing == MissingLeasePolicy.Refuse ? default : effect.Lease, superseded: effect.Old)
            .WithJournalOf(effect);

    private LeaseCommand Placing(LockKey key, in StoreEffect effect, VerbArguments arguments) =>
        new LeaseCommand(arguments.Verb, key, KeysOf(arguments.Verb, key), arguments.Complete())
        {
            Lease = effect.Lease,
            Superseded = effect.Old == effect.Lease ? default : effect.Old,
            Token = effect.LastToken,
            Longest = effect.Longest,
        }.WithJournalOf(effect);

    private RedisKey[] KeysOf(LeaseVerb verb, LockKey key) => verb.Keys switch
    {
        VerbKeys.LockAndFence => _keys.Of(key),
        VerbKeys.LockAndWaitQueue => _keys.WaitQueueOf(key),
        _ => _keys.AllOf(key),
    };

    private VerbArguments ArgumentsOfExtend(
        LeaseVerb verb, in StoreEffect effect, MissingLeasePolicy ifMissing, bool isReclaim = false) =>
        new(verb)
        {
            [Arg.Lease] = ValueOf(effect.Lease),
            [Arg.Ttl] = effect.Ttl > TimeSpan.Zero ? Milliseconds(effect.Ttl) : VerbArguments.CheckOnlyTtl,
            [Arg.Last] = effect.LastToken.Value,
            [Arg.Text] = FenceRecord.Of(effect),
            [Arg.Retention] = Retention(effect),
            [Arg.IfMissing] = (int)ifMissing,

            // A write that depends on its epoch brings a master that lags behind to the same one as the rest.
            [Arg.More] = effect.OldEpoch == 0 ? effect.MoreTokens : 0,
            [Arg.Longest] = effect.Longest > TimeSpan.Zero ? Milliseconds(effect.Longest) : long.MaxValue,
            [Arg.Old] = ifMissing is MissingLeasePolicy.PutBack or MissingLeasePolicy.PutBackAlone
                ? ValueOf(effect.LastEnded)
                : RedisValue.EmptyString,
            [Arg.IsReclaim] = isReclaim ? 1 : 0,
            [Arg.IsGranted] = isReclaim && effect.IsGrantedExclusive ? 1 : 0,
            [Arg.Former] = ValueOf(effect.Old),
            [Arg.MostLeft] = LeftAtMost(effect.OldLeftAtMost),
        };

    private VerbArguments ArgumentsOfNewLease(LeaseVerb verb, LockKey key, in StoreEffect effect) => new(verb)
    {
        [Arg.Lease] = ValueOf(effect.Lease),
        [Arg.Ttl] = Milliseconds(effect.Ttl),
        [Arg.First] = effect.Token.Value,
        [Arg.Text] = FenceRecord.Of(effect),
        [Arg.Retention] = Retention(effect),
        [Arg.Mark] = _keys.MarkOf(key),
    };

    private VerbArguments ArgumentsOfPlace(LeaseVerb verb, LockKey key, in StoreEffect effect)
    {
        var arguments = ArgumentsOfNewLease(verb, key, effect);
        arguments[Arg.Last] = effect.LastToken.Value;
        arguments[Arg.Old] = ValueOf(effect.Old);
        arguments[Arg.OldLeft] = LeftAtMost(effect.OldLeftAtMost);
        arguments[Arg.OldEpoch] = EpochOf(effect.OldEpoch, effect.KnownHolds);
        arguments[Arg.Short] = options.ShortFences ? 1 : 0;
        return arguments;
    }

    /// <summary>Formats a lease id as it is stored in Redis; empty for none.</summary>
    private static RedisValue ValueOf(LeaseId lease)
    {
        if (lease.IsNone)
        {
            return RedisValue.EmptyString;
        }

        var digits = new byte[32];
        Invariant.Require(lease.ToBits().TryFormat(digits, out _, "N"));
        return digits;
    }

    /// <summary>An epoch, followed by the known holds of a scope that has a journal.</summary>
    private static RedisValue EpochOf(int epoch, RequestId[]? holds) => holds is null
        ? epoch
        : FormattableString.Invariant($"{epoch} {string.Join(' ', holds.Select(static hold => $"{hold.Value:N}"))}");

    /// <summary>The limit of a semaphore, followed by an <c>m</c> if its request allows mixed limits.</summary>
    private static RedisValue LimitOf(in StoreEffect effect) =>
        effect.MixesLimits ? FormattableString.Invariant($"{effect.Limit}m") : effect.Limit;

    /// <summary>The permits that a lease asks for, or the quotas of its batch with spaces between them.</summary>
    private static RedisValue Quotas(in StoreEffect effect) =>
        effect.Batch is { Quotas: [_, _, ..] quotas } ? string.Join(' ', quotas) : effect.Permits;

    private static long Milliseconds(TimeSpan span) => Math.Max(1, (long)Math.Ceiling(span.TotalMilliseconds));

    private static long Waited(in StoreEffect effect) =>
        effect.WaitedFor is { } waited ? (long)waited.TotalMilliseconds : VerbArguments.NoWait;

    private static long LeftAtMost(TimeSpan span) =>
        span == TimeSpan.MaxValue ? VerbArguments.Any : Milliseconds(span);

    /// <summary>The TTL of the fencing counter, which outlives its lease.</summary>
    private long Retention(in StoreEffect effect) => Milliseconds(options.FenceRetention + effect.Ttl);
}
