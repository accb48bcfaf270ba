using System.Runtime.CompilerServices;
using LockActors.Actors;
using LockActors.Engine;
using LockActors.Monitoring;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Stores leases in one Redis. Each change is one atomic script, and a lease is a plain key that is set with
/// <c>SET NX PX</c>, so this store and third-party Redis clients exclude each other.</summary>
/// <remarks>A failover to a replica may lose the newest leases. docs/reference/SAFETY.md has the details.</remarks>
internal sealed class RedisLeaseStore
    : ILeaseStore, ILeaseStoreHealth, IHasKeyPrefix, IListableLeaseStore, IHasThirdPartyKeys, ILeaseRecallChannel,
        IMayLoseData, IHasGracePeriod, IHasMasterChecks, IDataLossListener, IAsyncDisposable, IDisposable
{
    private readonly RecallChannel _recalls;
    private readonly RedisLeaseOptions _options;
    private readonly RedisCommands _commands;
    private readonly RedisMaster _master;
    private readonly WriteProbe _probe;
    private readonly RecentRevokes _revokes;

    /// <summary>Null without a grace period.</summary>
    private readonly DataLossDetector? _dataLoss;
    private readonly TimeProvider _time;
    private readonly KeyEventSubscriber _keyEvents;
    private readonly PollThrottle _polls = new(TimeProvider.System);
    private readonly Func<LeaseCall, MasterReply, StoreReply> _readChange;
    private readonly Func<LeaseCall, MasterReply, StoreReply> _readRemoval;
    private readonly Func<LeaseCall, MasterReply, (StoreReply Reply, bool HasMetGracePeriod)> _readRenewal;

    // Created with the first connection, which determines the database.
    private SharedWaitQueue? _waitQueue;

    public RedisLeaseStore(RedisLeaseOptions options, TimeProvider time, ILogger log)
    {
        _options = options;
        _time = time;
        _readChange = ReadChange;
        _readRemoval = ReadRemoval;
        _readRenewal = (call, reply) => (ReadChange(call, reply), call.HasMetGracePeriod);
        _commands = new RedisCommands(options);
        _recalls = new RecallChannel(options.KeyPrefix, CacheTag.AddressOf(RandomBits.Next()), time);
        _probe = new WriteProbe(time);
        _revokes = new RecentRevokes(options.Limits.MaxTtl, time);
        _master = new RedisMaster(options, time, log);
        _dataLoss = options.EffectiveGracePeriod > TimeSpan.Zero
            ? new(Grace!.Monitor, _commands, options.CommandTimeout, time)
            : null;
        _keyEvents = new KeyEventSubscriber(_master.Link, time);
        Listing = new RedisListing([_master], static states => states[0].ToStoredState(), options, time);
        MayHaveForgotten += RepeatRevokes;
    }

    public event Action? MayHaveForgotten
    {
        add => Grace?.Monitor.MayHaveForgotten += value;
        remove => Grace?.Monitor.MayHaveForgotten -= value;
    }

    public RedisMaster Master => _master;

    /// <summary>Null if the Redis is configured never to lose data.</summary>
    public GracePeriodGuard? Grace => _master.Guard as GracePeriodGuard;

    public IStoreListing Listing { get; }

    public ThirdPartyKeys ThirdPartyKeys => new([_master], _options, _time);

    public bool HasDataToRestore => _revokes.Current() is not [];

    public bool IsDurable => true;

    public bool PlacesUnseen => true;

    public bool SharesReaders => true;

    public bool RecordsHolders => true;

    /// <summary>Writes a lease. A free lock is written without reading its wait queue, because a reservation for a
    /// waiting process occupies the key.</summary>
    public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect)
    {
        if (effect.Old.IsNone && Grace is { Monitor.MayHaveEndedLeases: true })
        {
            effect = effect with { Old = effect.LastEnded };
        }

        // An upgrade does not queue, because the queue would hand the lock over while its reader holds it.
        var isUpgrade = effect.Old.IsOfGroup && effect.Lease.IsIn(effect.Old);
        if (isUpgrade || WaitQueue is not { } queue)
        {
            return effect.Lease.IsOfGroup ? PlaceOnceConnectedAsync(key, effect)
                : ChangeAsync(_commands.Place(key, effect));
        }

        if (effect.Lease.Tag.MayBeIdle)
        {
            Listen();
        }

        var name = _commands.NameOf(key);
        if (queue.Find(name) is { } entry)
        {
            return effect is { WaitedFor: not null, Old.IsNone: true }
                ? PollToPlaceAsync(key, effect, queue, entry)
                : QueueAsync(entry, _commands.Queue(key, effect, queue));
        }

        var mayHaveOthers = effect.Lease.IsOfGroup || effect.Old.IsOfGroup || queue.HasPassedOn(name)
            || (!effect.Old.IsNone && queue.IsCheckDue(name, _time.Monotonic()));
        if (!mayHaveOthers)
        {
            return ChangeAsync(_commands.Place(key, effect));
        }

        var command = _commands.Queue(key, effect, queue);
        var isExclusiveWait = effect is { WaitedFor: not null, Lease.IsOfGroup: false, Old.IsOfGroup: false };
        return isExclusiveWait ? EnterQueueAsync(queue, name, command) : ChangeAsync(command);
    }

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => PlaceAsync(key, effect);

    public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect)
    {
        if (effect.IsRevoke)
        {
            return RevokeAsync(key, effect);
        }

        if (WaitQueue is not { } queue || effect is { OldEpoch: not 0, UnsharedEpoch: 0 })
        {
            return ChangeAsync(Guarded(_commands.Remove(key, effect), effect));
        }

        var removal = effect.UnsharedEpoch == 0
            ? _commands.PassOn(key, effect, queue)
            : _commands.Release(key, effect, queue);
        return _master.RunAsync(Guarded(removal, effect), Timeout, _readRemoval);

        static LeaseCommand Guarded(LeaseCommand removal, in StoreEffect effect) =>
            effect.MustExist ? removal with { NeedsAllHolders = true } : removal;
    }

    public ValueTask<StoreReply> RemoveOverlongAsync(LockKey key, StoreEffect effect) =>
        ChangeAsync(_commands.RemoveOverlong(key, effect.Longest, ""));

    public async ValueTask<StoredState> LoadAsync(LockKey key)
    {
        var (state, cause) = await AskAsync(key).ConfigureAwait(false);
        return state?.ToStoredState() ?? StoredState.Unanswered(cause);
    }

    public async ValueTask<TimeSpan?> LookOutsideAsync(LockKey key) =>
        (await AskAsync(key).ConfigureAwait(false)).State?.ThirdPartyLeft;

    /// <summary>Checks with a renewal that restores a missing lease, because holders need this service during a grace
    /// period too. The lease must be missing, since a full Redis still extends existing keys.</summary>
    public async ValueTask<string?> CheckAsync(LockKey spare) => await _probe.RunAsync(
        async (key, effect) =>
        {
            var reply = await ChangeAsync(_commands.Extend(key, effect, MissingLeasePolicy.Place))
                .ConfigureAwait(false);
            await RemoveAsync(key, effect).ConfigureAwait(false);
            return reply;
        },
        spare).ConfigureAwait(false) ?? await _master.Check.WhyRefusedAsync().ConfigureAwait(false);

    public Task<IReadOnlyList<StoreFinding>> CheckMastersAsync(TimeSpan wait) => _master.Check.ReadAsync(wait);

    public IDisposable? WatchOutside(LockKey key, Action onFreed)
    {
        if (WaitQueue is not { } queue || _master.Link.Connection is not { } connection)
        {
            return null;
        }

        var name = _commands.NameOf(key);
        var entry = new WaitQueueEntry(name, _keyEvents, _polls, onFreed, entry => Leave(queue, key, entry));
        queue.Enter(entry, connection);
        return entry;
    }

    public string Kind => "redis";

    public string KeyPrefix => _options.KeyPrefix;

    public async ValueTask<IReadOnlyList<StoreMaster>> AskAsync(CancellationToken cancellationToken = default) =>
        [
            await MasterHealth.ReadAsync(_master, _options.CommandTimeout, _time).WaitAsync(cancellationToken)
                .ConfigureAwait(false),
        ];

    public ValueTask<TimeSpan> ReadAgeAsync() => DataAgeReader.ReadAsync([_master], MasterHealth.Limit(Timeout), _time);

    public IDisposable? ExtendGracePeriod() => Grace?.Monitor.Extend();

    public object? GetService(Type serviceType) => serviceType.IsInstanceOfType(this) ? this
        : serviceType == typeof(IDetectsDataLoss) ? _dataLoss
        : null;

    public ValueTask DisposeAsync()
    {
        _recalls.Close();
        _waitQueue?.Close();
        return _master.DisposeAsync();
    }

    /// <summary>Starts <see cref="DisposeAsync"/> without waiting, for a service provider that is disposed
    /// synchronously.</summary>
    public void Dispose() => BackgroundWork.Run(() => DisposeAsync().AsTask(), static _ => { });

    /// <summary>Describes the store for error messages.</summary>
    public override string ToString() => $"Redis {_master.Name}";

    /// <summary>Connects first, because a shared lease needs the wait queue, which exists only with a
    /// connection.</summary>
    private async ValueTask<StoreReply> PlaceOnceConnectedAsync(LockKey key, StoreEffect effect) =>
        await AskAsync(key).ConfigureAwait(false) is (null, var cause) ? StoreReply.Unanswered(cause)
            : await PlaceAsync(key, effect).ConfigureAwait(false);

    private TimeSpan Timeout => _master.TimeFor(_options.CommandTimeout);

    private StoreReply UnansweredProbe =>
        StoreReply.Unanswered(_master.Failure ?? $"{_master.Name}: the probe for a grace period got no answer");

    private SharedWaitQueue? WaitQueue =>
        _waitQueue ?? (_master.Link.Connection is { } connection ? CreateWaitQueue(connection) : null);

    /// <summary>The first of concurrent callers wins. A replaced queue would lose its waiters' positions, and would
    /// never be closed.</summary>
    private SharedWaitQueue CreateWaitQueue(IConnectionMultiplexer connection)
    {
        var queue = new SharedWaitQueue(_options.KeyPrefix, connection.GetDatabase().Database, _time);
        return Interlocked.CompareExchange(ref _waitQueue, queue, null) ?? queue;
    }

    /// <summary>A separate method, so that only polls allocate the closure.</summary>
    private ValueTask<StoreReply> PollToPlaceAsync(
        LockKey key, StoreEffect effect, SharedWaitQueue queue, WaitQueueEntry entry) =>
        entry.Polls.RunAsync(effect, _time, poll => QueueAsync(entry, _commands.Queue(key, poll, queue)));

    /// <summary>A refusal has put this process into the wait queue, which the watch that follows need not repeat.
    /// </summary>
    private async ValueTask<StoreReply> EnterQueueAsync(SharedWaitQueue queue, string name, LeaseCommand command)
    {
        queue.NoteQueueing(name, _master.Link.Connection);
        var reply = await ChangeAsync(command).ConfigureAwait(false);
        if (!IsHeldByOther(reply))
        {
            queue.ForgetQueueing(name);
        }

        return reply;
    }

    private async ValueTask<StoreReply> QueueAsync(WaitQueueEntry entry, LeaseCommand command)
    {
        var notifications = entry.Notifications;
        var reply = await ChangeAsync(command).ConfigureAwait(false);
        entry.IsQueued = reply.Outcome != StoreOutcome.Done;
        if (IsHeldByOther(reply))
        {
            entry.WatchKey();
        }

        // Poll at once if a notification arrived meanwhile, since it may be newer than the reply. An overlong time is
        // passed on unchanged.
        var refusal = reply.Refusal;
        var nextPoll = entry.Notifications == notifications ? StoreWaitQueue.MaxPollInterval : TimeSpan.Zero;
        return refusal.HeldFor > nextPoll && refusal.HeldFor <= command.Longest
            ? reply with { Refusal = refusal with { HeldFor = nextPoll } }
            : reply;
    }

    private StoreReply ReadRemoval(LeaseCall call, MasterReply reply)
    {
        _waitQueue!.NotePassedOn(_commands.NameOf(call.Command.Key), reply.Answer == MasterResultCode.OthersWait);
        return Reply(reply);
    }

    /// <summary>The recall stops a client that has cached the lease from giving it to further holders.</summary>
    private async ValueTask<StoreReply> RevokeAsync(LockKey key, StoreEffect effect)
    {
        Recall(key, effect.Lease.Tag);
        var command = _commands.Revoke(key, effect, WaitQueue);
        var reply = await ChangeAsync(command).ConfigureAwait(false);
        if (reply.Outcome == StoreOutcome.Done)
        {
            _revokes.Add(command with { IsReclaim = true }, effect.Ttl);
        }

        return reply;
    }

    private void RepeatRevokes()
    {
        foreach (var command in _revokes.Current())
        {
            BackgroundWork.Run(() => ChangeAsync(command).AsTask(), static _ => { });
        }
    }

    private void Leave(SharedWaitQueue queue, LockKey key, WaitQueueEntry entry)
    {
        queue.Leave(entry);
        if (entry.IsQueued)
        {
            BackgroundWork.Run(() => ChangeAsync(_commands.Leave(key, queue)).AsTask(), static _ => { });
        }
    }

    /// <summary>Reads a lock, or returns why this call failed. The master's last failure would not do, because an
    /// answer from any other shard clears it.</summary>
    private ValueTask<(MasterState? State, string? Cause)> AskAsync(LockKey key) =>
        _master.LoadWithCauseAsync(_commands.Load(key), Timeout);

    private ValueTask<StoreReply> ChangeAsync(LeaseCommand command) => _master.RunAsync(command, Timeout, _readChange);

    private StoreReply ReadChange(LeaseCall call, MasterReply reply)
    {
        Recall(call.Command.Key, reply.Tag);
        return Reply(reply) with { HasRestored = reply.WasMissing };
    }

    /// <summary>Whether an extension has found its lease missing. Neither the fencing counter nor another lease proves
    /// that it has ended, because both may come from a restore from outdated memory.</summary>
    private static bool MayShowDataLoss(in StoreReply reply) =>
        reply.HasRestored || reply.Outcome == StoreOutcome.Refused;

    private static bool IsHeldByOther(in StoreReply reply) =>
        reply is { Outcome: StoreOutcome.Refused, Refusal.Kind: StoreRefusalKind.HeldByOther };

    private static StoreReply Reply(in MasterReply reply) => reply.Answer switch
    {
        MasterResultCode.Done or MasterResultCode.PlacedAgain => StoreReply.Done,
        MasterResultCode.OthersWait => StoreReply.Done with { OthersWait = true },
        MasterResultCode.Joined => StoreReply.Done with
        {
            Joined = reply.JoinedToken,
            Permits = reply.Permits,
            Fence = reply.LastToken,
        },
        MasterResultCode.HasPermits => StoreReply.Done with
        {
            OthersWait = reply.MustReturnPermits,
            Permits = reply.Permits,
            Fence = reply.LastToken,
        },
        MasterResultCode.OtherLimit => new(StoreOutcome.Refused, StoreRefusal.OtherLimit(reply.StoredLimit)),
        MasterResultCode.HeldByOther => new(
            StoreOutcome.Refused, new(StoreRefusalKind.HeldByOther, reply.HeldFor, reply.Fence) { Tag = reply.Tag }),
        MasterResultCode.FenceTooLow => StoreReply.Refused(StoreRefusalKind.FenceTooLow, fence: reply.Fence),
        MasterResultCode.Absent or MasterResultCode.MayBeEvicted =>
            StoreReply.Refused(StoreRefusalKind.Absent, fence: reply.Fence),
        _ => StoreReply.Unanswered(reply.Cause),
    };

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
        var ifMissing = PolicyOfRenewal(effect);
        var renewal = Extension(key, effect, ifMissing);
        if (effect.MustExist || Grace?.IsInGracePeriod(renewal.Keys[0]) != true)
        {
            // A renewal may reach a new master before this process has detected the failover.
            var command = effect.ServesGrant ? renewal with { AdmitsHolder = true } : renewal;
            var (reply, hasMetGracePeriod) = await _master.RunAsync(command, Timeout, _readRenewal)
                .ConfigureAwait(false);
            if (Grace is not null && MayShowDataLoss(reply))
            {
                // A flush closes no connection. A server that evicts restores leases only in a grace period, and a silo
                // must know of the loss before it admits a holder to a restored lease.
                await Grace.ProbeAsync(renewal.Keys[0], Timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            if (IsHeldByOther(reply) && PolicyOfRenewal(effect) != ifMissing)
            {
                // That probe has found a data loss.
                return await RenewAsync(key, effect).ConfigureAwait(false);
            }

            if (hasMetGracePeriod || (effect.IsJoinable && Grace?.IsInGracePeriod(renewal.Keys[0]) == true))
            {
                reply = reply.InGracePeriod(effect);
            }

            if (reply.Outcome == StoreOutcome.Done && MayGrantAtNewMaster(renewal, effect))
            {
                reply = await IsInGracePeriodAsync(key).ConfigureAwait(false) switch
                {
                    null => UnansweredProbe,
                    true => reply.InGracePeriod(effect),
                    false => reply,
                };
            }

            var isTooEarly = reply.Outcome == StoreOutcome.Refused && !effect.MustExist
                ? await IsInGracePeriodAsync(key).ConfigureAwait(false)
                : false;
            if (isTooEarly != true)
            {
                return isTooEarly is null ? UnansweredProbe : reply;
            }
        }

        var reclaimed = await ReclaimAsync(key, effect with { Batch = null }).ConfigureAwait(false);

        // The second write must not start another epoch. A semaphore has none, and gets its tokens from the reply.
        var again = effect.OldEpoch != 0 ? effect with { OldEpoch = effect.OldEpoch + effect.MoreTokens }
            : effect.Lease.IsOfGroup ? effect
            : effect with { Fence = effect.LastToken, MoreTokens = 0 };
        var stored = reclaimed.Outcome == StoreOutcome.Done && _options.Replicas > 0
            ? await ChangeAsync(Extension(key, again, MissingLeasePolicy.PutBack)).ConfigureAwait(false)
            : reclaimed;
        return stored.InGracePeriod(effect);
    }

    /// <summary>Chooses what a renewal does if its lease is missing. Another activation may have removed the shared
    /// lease of a silo, so that rejoins the leases of other services only after a data loss.</summary>
    private MissingLeasePolicy PolicyOfRenewal(in StoreEffect effect) => effect switch
    {
        { MustExist: true } => MissingLeasePolicy.Refuse,
        { Journal: not null, Lease.IsOfGroup: true } when WaitQueue is not null
            && Grace is not { Monitor.MayHaveEndedLeases: true } => MissingLeasePolicy.PutBackAlone,
        _ => MissingLeasePolicy.PutBack,
    };

    /// <summary>Whether the connection has changed during an extension that serves a grant. Its script may be unable
    /// to read the marker, and a promoted replica may lack the write with which another activation ended the lease.
    /// </summary>
    private bool MayGrantAtNewMaster(LeaseCommand extension, in StoreEffect effect) =>
        effect.ServesGrant && Grace?.IsServerKnown(extension.Keys[0]) == false;

    /// <summary>Extends a semaphore lease and asks for more permits. That is a grant, so it is not allowed in a grace
    /// period: the permits may belong to a lease that has yet to be restored. A failover may become known only after
    /// the reply.</summary>
    private async ValueTask<StoreReply> TakePermitsAsync(LockKey key, StoreEffect effect)
    {
        var inUse = effect.PermitsInUse;
        var mayTake = await IsInGracePeriodAsync(key).ConfigureAwait(false) == false;
        var asked = mayTake ? effect : effect with { Permits = inUse, Batch = null };
        var reply = await RenewAsync(key, asked).ConfigureAwait(false);
        if (reply.Outcome != StoreOutcome.Done
            || (mayTake && await IsInGracePeriodAsync(key).ConfigureAwait(false) == false))
        {
            return reply;
        }

        return reply with { Permits = reply.Permits > 0 ? Math.Min(reply.Permits, inUse) : inUse };
    }

    /// <summary>Restores a lease during a grace period, while no new leases are written.</summary>
    private async ValueTask<StoreReply> ReclaimAsync(LockKey key, StoreEffect effect)
    {
        var reply = await RestoreAsync().ConfigureAwait(false);
        if (!IsHeldByOther(reply))
        {
            return reply;
        }

        var (found, cause) = await AskAsync(key).ConfigureAwait(false);
        if (found is not { } state)
        {
            return StoreReply.Unanswered(cause);
        }

        // The lease that was in the way has just expired, or its process has repeated the release.
        if (state.Held.Length == 0)
        {
            return await RestoreAsync().ConfigureAwait(false);
        }

        // A lagging replica may still have another process's lease. If its token is lower, it ended before this one.
        // That does not hold for the same shared lease under another id, whose token a claim may have raised.
        var stored = state.ToStoredState().Leases;
        if (stored is not [var first, ..] || first.Token >= effect.Token
            || Array.Exists(stored, each => effect.Lease.IsSameGroup(each.Lease)))
        {
            return reply;
        }

        // The script must see the read lease of an upgrade, which may have been undone.
        var older = Array.Find(stored, each => effect.Lease.IsIn(each.Lease)) ?? first;
        return await IsInGracePeriodAsync(key).ConfigureAwait(false) switch
        {
            true => await PutAsync(effect with { LastEnded = older.Lease }, MissingLeasePolicy.PutBack)
                .ConfigureAwait(false),
            false => reply,
            null => UnansweredProbe,
        };

        async ValueTask<StoreReply> RestoreAsync()
        {
            // Only the restore that follows a read replaces the read lock of an upgrade whatever its counter is.
            var usual = effect with { IsGrantedExclusive = false };
            var putBack = await _master.RunAsync(Reclaim(usual, MissingLeasePolicy.PutBack), Timeout)
                .ConfigureAwait(false);
            if (putBack.Answer != MasterResultCode.Absent)
            {
                return Reply(putBack);
            }

            // It expired early, unless Redis has a later lease: the replica's clock is ahead, or it missed renewals.
            var placed = await PutAsync(effect, MissingLeasePolicy.Place).ConfigureAwait(false);
            return placed.Refusal.Kind == StoreRefusalKind.FenceTooLow ? Reply(putBack) : placed;
        }

        ValueTask<StoreReply> PutAsync(StoreEffect lease, MissingLeasePolicy ifMissing) =>
            ChangeAsync(Reclaim(lease, ifMissing));

        LeaseCommand Reclaim(StoreEffect lease, MissingLeasePolicy ifMissing) =>
            Extension(key, lease, ifMissing, isReclaim: true);
    }

    /// <summary>Whether the lock's server is in a grace period, or null if it does not answer in time.</summary>
    private ValueTask<bool?> IsInGracePeriodAsync(LockKey key) =>
        Grace?.IsInGracePeriodAsync(_commands.NameOf(key), Timeout) ?? new(false);

    private LeaseCommand Extension(
        LockKey key, in StoreEffect effect, MissingLeasePolicy ifMissing, bool isReclaim = false)
    {
        var command = WaitQueue is { } queue && effect.Lease.IsOfGroup
            ? _commands.ExtendShared(key, effect, queue, ifMissing, isReclaim)
            : _commands.Extend(key, effect, ifMissing, isReclaim);
        return isReclaim ? command with { IsReclaim = true } : command;
    }

    public event Action<LockKey>? Wanted
    {
        add => _recalls.Wanted += value;
        remove => _recalls.Wanted -= value;
    }

    public ushort Address => _recalls.Address;

    public bool AllowsCachingWithoutServer() => Listen();

    private bool Listen() => _master.Link.Connection is { } connection && _recalls.Listen(connection);

    /// <summary>Asks the process that caches a lease to return it. A lost message is sent again at the next
    /// poll.</summary>
    private void Recall(LockKey key, CacheTag lease)
    {
        if (lease.MayBeIdle && WaitQueue is { } queue)
        {
            BackgroundWork.Watch(ChangeAsync(_commands.Recall(key, lease, queue.Channel)).AsTask(), static _ => { });
        }
    }
}
