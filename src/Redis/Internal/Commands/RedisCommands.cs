using LockActors.Engine;
using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Encodes the operations of a lease store as commands for the lease script.</summary>
internal sealed class RedisCommands(RedisLeaseOptions options)
{
    private const long AnyToken = -1;
    private const long NoWait = -1;
    private const int NotShared = -1;

    private readonly RedisKeys _keys = new(options.KeyPrefix);

    public string NameOf(LockKey key) => _keys.NameOf(key);

    /// <summary>Writes a lease, or replaces the one that the effect names. The old lease may be missing, because the
    /// actor that released it knows that it is not held.</summary>
    public LeaseCommand Place(LockKey key, in StoreEffect effect) => effect.Old.IsNone && !options.ShortFences
        ? Placing(LeaseVerbs.PlaceNew, key, _keys.Of(key), effect, ValuesOfPlaceNew(key, effect))
        : Placing(LeaseVerbs.Place, key, _keys.Of(key), effect, ValuesOfPlace(key, effect));

    /// <summary>Extends a lease, or checks that it exists.</summary>
    public LeaseCommand Extend(LockKey key, in StoreEffect effect, MissingLeasePolicy ifMissing) =>
        Extending(key, effect, ifMissing).WithJournalOf(effect);

    /// <summary>Removes a lease. A master without a vote runs this too.</summary>
    /// <param name="leftAtMost">The most time that the lease may have left.</param>
    /// <param name="lastToken">The last token of the write to undo, so that a later write of the same lease stays.
    /// Default: any.</param>
    /// <param name="epoch">The epoch that the lease must have. Default: 0, for any.</param>
    public LeaseCommand Remove(
        LockKey key, LeaseId lease, TimeSpan leftAtMost, long lastToken = AnyToken, int epoch = 0) =>
        new(LeaseVerbs.Remove, key, _keys.Of(key), [ValueOf(lease), LeftAtMost(leftAtMost), lastToken, epoch])
        {
            Lease = lease,
            Superseded = leftAtMost == TimeSpan.MaxValue && lastToken == AnyToken && epoch == 0 ? lease : default,
        };

    /// <summary>Writes a lease like <see cref="Place"/> if no other process has waited longer, and otherwise enters the
    /// wait queue.</summary>
    public LeaseCommand Queue(LockKey key, in StoreEffect effect, SharedWaitQueue queue)
    {
        var limit = effect.Lease.IsOfGroup || effect.Old.IsOfGroup ? LimitOf(effect) : NotShared;
        var values = ValuesOfPlace(key, effect, [limit, Quotas(effect), queue.Ticket, Waited(effect), queue.Channel]);
        return Placing(LeaseVerbs.Queue, key, _keys.AllOf(key), effect, values);
    }

    /// <summary>Checks that a lease exists, and enters the wait queue.</summary>
    public LeaseCommand Await(LockKey key, in StoreEffect effect, SharedWaitQueue queue)
    {
        var look = Extend(key, effect, MissingLeasePolicy.Refuse);
        return look with
        {
            Verb = LeaseVerbs.Await,
            Keys = _keys.AllOf(key),
            Values = [.. look.Values, queue.Ticket, Waited(effect)],
        };
    }

    /// <summary>Removes a lease, and reserves the lock for the first process in the wait queue.</summary>
    public LeaseCommand PassOn(LockKey key, in StoreEffect effect, SharedWaitQueue queue) => new(
        LeaseVerbs.PassOn,
        key,
        _keys.WaitQueueOf(key),
        [
            ValueOf(effect.Lease),
            effect is { WithOthers: true, Lease.IsOfGroup: true } ? "all" : LeftAtMost(effect.OldLeftAtMost),
            queue.Channel,
        ])
    {
        Lease = effect.Lease,
    };

    /// <summary>Removes a released lease that has a <see cref="StoreEffect.UnsharedEpoch"/>.</summary>
    public LeaseCommand Release(LockKey key, in StoreEffect effect, SharedWaitQueue? queue = null) => new(
        LeaseVerbs.Release,
        key,
        _keys.AllOf(key),
        [ValueOf(effect.Lease), effect.UnsharedEpoch, queue?.Channel ?? RedisValue.EmptyString])
    {
        Lease = effect.Lease,
        Superseded = effect.Lease,
    };

    /// <summary>Revokes a lease, and all that share its lock.</summary>
    public LeaseCommand Revoke(LockKey key, in StoreEffect effect, SharedWaitQueue? queue = null) => new(
        LeaseVerbs.Revoke,
        key,
        _keys.AllOf(key),
        [ValueOf(effect.Lease), effect.Token.Value, Retention(effect), queue?.Channel ?? RedisValue.EmptyString])
    {
        Lease = effect.Lease,
        Superseded = effect.Lease,
    };

    /// <summary>Copies a lease to a master of a quorum, unless the lock has changed there.</summary>
    /// <param name="seen">What the master had before the other masters were read.</param>
    /// <param name="wanted">What a majority has.</param>
    public LeaseCommand Repair(
        LockKey key, LeaseId lease, MasterState seen, MasterState wanted, JournalReading? journal) => new(
        LeaseVerbs.Repair,
        key,
        _keys.Of(key),
        [
            ValueOf(lease), Milliseconds(wanted.Left), wanted.Fence, Milliseconds(options.FenceRetention + wanted.Left),
            seen.Held, seen.Fence,
            journal?.Text ?? "", journal?.Version ?? 0, (long)(journal?.Early.TotalMilliseconds ?? 0),
        ]);

    /// <summary>Extends a shared lease, or checks that it exists.</summary>
    /// <param name="isReclaim">Whether it restores the lease in a grace period.</param>
    public LeaseCommand ExtendShared(
        LockKey key, in StoreEffect effect, SharedWaitQueue queue, MissingLeasePolicy ifMissing, bool isReclaim = false)
    {
        var extend = Extending(key, effect, ifMissing);
        var shared = extend with
        {
            Verb = LeaseVerbs.ExtendShared,
            Keys = _keys.AllOf(key),
            Values =
            [
                .. extend.Values, queue.Ticket, queue.Channel, LimitOf(effect), Quotas(effect),
                isReclaim ? effect.PermitsInUse : 0, effect.Shortens ? 1 : 0, effect.HoldersLimit,
            ],
        };
        return shared.WithJournalOf(effect);
    }

    /// <summary>Asks the process that caches a lease to return it.</summary>
    public LeaseCommand Recall(LockKey key, CacheTag lease, SharedWaitQueue queue) =>
        new(LeaseVerbs.Recall, key, _keys.WaitQueueOf(key), [queue.Channel, (int)lease.Address, key.Value]);

    /// <summary>Notes that a process wants a lock, or with a TTL of zero reads whether another one does.</summary>
    public LeaseCommand Demand(LockKey key, string process, TimeSpan ttl) =>
        new(LeaseVerbs.Demand, key, _keys.Of(key), [process, (long)ttl.TotalMilliseconds]);

    /// <summary>Leaves the wait queue.</summary>
    public LeaseCommand Leave(LockKey key, SharedWaitQueue queue) =>
        new(LeaseVerbs.Leave, key, _keys.WaitQueueOf(key), [queue.Ticket, queue.Channel]);

    /// <summary>Removes a key that lasts longer than any lease can.</summary>
    /// <param name="longest">The most time that a lease can have left.</param>
    /// <param name="seen">The only value to remove, or empty for any.</param>
    public LeaseCommand RemoveOverlong(LockKey key, TimeSpan longest, string seen) =>
        new(LeaseVerbs.RemoveOverlong, key, _keys.Of(key), [Milliseconds(longest), seen]);

    /// <summary>Reads the state of a lock.</summary>
    public LeaseCommand Load(LockKey key) => new(LeaseVerbs.Load, key, _keys.Of(key), []);

    private LeaseCommand Extending(LockKey key, in StoreEffect effect, MissingLeasePolicy ifMissing) => new(
        LeaseVerbs.Extend,
        key,
        _keys.Of(key),
        [
            ValueOf(effect.Lease),
            Milliseconds(effect.Ttl),
            effect.LastToken.Value,
            FenceRecord.Of(effect),
            Retention(effect),
            (int)ifMissing,
            effect.MoreTokens,
            effect.Longest > TimeSpan.Zero ? Milliseconds(effect.Longest) : long.MaxValue,
            ifMissing == MissingLeasePolicy.PutBack ? ValueOf(effect.LastEnded) : RedisValue.EmptyString,
            ValueOf(effect.Old),
            LeftAtMost(effect.OldLeftAtMost),
        ])
    {
        Lease = ifMissing == MissingLeasePolicy.Refuse ? default : effect.Lease,
        Superseded = effect.Old,
    };

    private static LeaseCommand Placing(
        LeaseVerb verb, LockKey key, RedisKey[] keys, in StoreEffect effect, RedisValue[] values) =>
        new LeaseCommand(verb, key, keys, values)
        {
            Lease = effect.Lease,
            Superseded = effect.Old == effect.Lease ? default : effect.Old,
            Token = effect.LastToken,
            Longest = effect.Longest,
        }.WithJournalOf(effect);

    private RedisValue[] ValuesOfPlaceNew(LockKey key, in StoreEffect effect) =>
    [
        ValueOf(effect.Lease),
        Milliseconds(effect.Ttl),
        effect.Token.Value,
        FenceRecord.Of(effect),
        Retention(effect),
        _keys.MarkOf(key),
    ];

    private RedisValue[] ValuesOfPlace(LockKey key, in StoreEffect effect, ReadOnlySpan<RedisValue> leading = default)
    {
        // A collection expression that mixes single values with a spread would build a list first.
        ReadOnlySpan<RedisValue> own =
        [
            ValueOf(effect.Lease),
            Milliseconds(effect.Ttl),
            effect.Token.Value,
            effect.LastToken.Value,
            FenceRecord.Of(effect),
            Retention(effect),
            ValueOf(effect.Old),
            LeftAtMost(effect.OldLeftAtMost),
            effect.OldEpoch,
            _keys.MarkOf(key),
            options.ShortFences ? 1 : 0,
        ];
        return [.. leading, .. own];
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

    /// <summary>The limit of a semaphore, followed by an <c>m</c> if its request allows mixed limits.</summary>
    private static RedisValue LimitOf(in StoreEffect effect) =>
        effect.MixesLimits ? FormattableString.Invariant($"{effect.Limit}m") : effect.Limit;

    /// <summary>The permits that a lease asks for, or the quotas of its batch with spaces between them.</summary>
    private static RedisValue Quotas(in StoreEffect effect) =>
        effect.Batch is { Quotas: [_, _, ..] quotas } ? string.Join(' ', quotas) : effect.Permits;

    private static long Milliseconds(TimeSpan span) => Math.Max(1, (long)Math.Ceiling(span.TotalMilliseconds));

    private static long Waited(in StoreEffect effect) =>
        effect.WaitedFor is { } waited ? (long)waited.TotalMilliseconds : NoWait;

    private static long LeftAtMost(TimeSpan span) => span == TimeSpan.MaxValue ? -1 : Milliseconds(span);

    /// <summary>The TTL of the fencing counter, which outlives its lease.</summary>
    private long Retention(in StoreEffect effect) => Milliseconds(options.FenceRetention + effect.Ttl);
}
