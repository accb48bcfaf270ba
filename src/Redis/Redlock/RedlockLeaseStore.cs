using System.Runtime.CompilerServices;
using LockActors.Actors;
using LockActors.Engine;
using LockActors.Monitoring;
using Microsoft.Extensions.Logging;

namespace LockActors.Redis.Redlock;

/// <summary>Stores leases on a majority of independent Redis masters (Redlock), with fencing tokens.</summary>
/// <remarks>A change counts if a majority makes it within the lease's TTL. The actor proposes a token, and every master
/// with an equal or higher counter refuses it. A grant therefore needs a majority that stored the token, and tokens
/// never decrease. docs/stores/REDLOCK.md states the guarantees, and when only fencing protects a resource.</remarks>
internal sealed class RedlockLeaseStore
    : ILeaseStore, ILeaseStoreHealth, IHasKeyPrefix, IListableLeaseStore, IHasThirdPartyKeys, IMayLoseData,
        IHasNoWaitQueue, IHasQuorum, IHasQuorumOperations, IHasMasterChecks, IAsyncDisposable, IDisposable
{
    /// <summary>How long disposal waits for the cleanup of failed rounds.</summary>
    private static readonly TimeSpan LongestDrain = TimeSpan.FromSeconds(1);

    private readonly RedisLeaseOptions _options;
    private readonly RedisCommands _commands;
    private readonly RedisMaster[] _masters;
    private readonly QuorumGuard[] _voters;
    private readonly YoungMasterWatcher[] _watchers;
    private readonly MasterRepairer[] _repairers;
    private readonly LineupRecorder _lineups;
    private readonly RedlockCleanup _cleanup;
    private readonly RedlockContention _contention;
    private readonly RedlockDemandSignal _demand;
    private readonly RedlockRecallChannel _recalls;
    private readonly TimeProvider _time;
    private readonly WriteProbe _probe;
    private readonly RedlockReader _reader;
    private readonly OverlongKeyRemover _overlong;
    private readonly Action<RedlockRound, int, MasterReply> _heal;
    private readonly Lazy<Task> _connecting;
    private readonly ReportedFindings _findings;
    private volatile bool _hasVoted;

    public RedlockLeaseStore(RedisLeaseOptions options, TimeProvider time, ILogger log)
    {
        _options = options;
        _time = time;
        _connecting = new Lazy<Task>(ConnectAsync);
        _commands = new RedisCommands(options);
        _probe = new WriteProbe(time);
        _cleanup = new RedlockCleanup(_commands, time, log);
        _findings = new ReportedFindings(log);
        _lineups = new LineupRecorder(options, time);
        var members = new QuorumMembers(
            options.YoungMasters == YoungMasters.Allow ? TimeSpan.Zero : options.MaxTtl,
            new MaxTtlRecord(options, _findings),
            _lineups);
        _masters = [.. options.Sources(time).Select(source => new RedisMaster(source, options, time, log, members))];
        _voters = [.. _masters.Select(static master => (QuorumGuard)master.Guard!)];
        _lineups.Masters = _masters;
        _repairers = [.. _voters.Select(RepairerOf)];
        _watchers = options.YoungMasters == YoungMasters.Allow ? [] : [.. _voters.Select(Watch)];
        _contention = new RedlockContention(_commands, _masters.Length, time);
        var process = RandomBits.Next();
        _demand = new RedlockDemandSignal(_masters, process, _commands, options);
        _recalls = new RedlockRecallChannel(_masters, CacheTag.AddressOf(process), _commands, options, time);
        _reader = new RedlockReader(_masters, _commands, options, time);
        _overlong = new OverlongKeyRemover(_masters, _commands, options, log);
        _heal = _overlong.Heal;
        Listing = new RedisListing(_masters, states => RedlockReader.Judge(states, _masters.Length), options, time);
        if (_masters.Length % 2 == 0)
        {
            _findings.Add(
                FindingSubjects.Quorum,
                StoreFindingLevel.Warning,
                logger => logger.EvenMasters(_masters.Length, _masters.Length - 1));
        }

        if (options.YoungMasters == YoungMasters.CatchUp)
        {
            // A master may restart before this process uses its first lock.
            BackgroundWork.Watch(BackgroundWork.Detach(() => Task.Run(ConnectAsync)), static _ => { });
        }

        MasterRepairer RepairerOf(QuorumGuard voter) => new(
            voter, new(voter, [.. _voters.Except([voter])], _commands, options.CommandTimeout), options.MaxTtl, time);

        YoungMasterWatcher Watch(QuorumGuard voter) => new(
            voter,
            options.YoungMasters == YoungMasters.CatchUp ? new(voter, _voters, options, time, log) : null,
            time,
            log);
    }

    public IStoreListing Listing { get; }

    public ThirdPartyKeys ThirdPartyKeys => new(_masters, _options, _time);

    /// <summary>The guard of each master.</summary>
    public IReadOnlyList<QuorumGuard> Voters => _voters;

    public QuorumOperations Operations => new(_voters, _options, _time);

    public bool IsDurable => true;

    public bool PlacesUnseen => true;

    public bool RecordsHolders => true;

    public bool TakesTurns => _options.TakeTurns;

    /// <summary>The longest allowed TTL. A restarted master votes again after that time at the latest.</summary>
    public TimeSpan LongestTtl =>
        _options.YoungMasters == YoungMasters.Allow ? TimeSpan.MaxValue : _options.MaxTtl;

    public async ValueTask<StoredState> LoadAsync(LockKey key)
    {
        var state = await _reader.LoadAsync(key).ConfigureAwait(false);
        return state.IsKnown ? state : StoredState.Unanswered(state.Cause ?? WhyNoMajority());
    }

    public ValueTask<TimeSpan?> LookOutsideAsync(LockKey key) => _reader.LookOutsideAsync(key);

    public Task<bool?[]> FindOnMastersAsync(LockKey key, LeaseId lease) => _reader.FindOnMastersAsync(key, lease);

    public ValueTask<StoreReply> RemoveOverlongAsync(LockKey key, StoreEffect effect) =>
        _overlong.RemoveAsync(key, effect);

    public ValueTask<string?> CheckAsync(LockKey spare) => _probe.RunAsync(PlaceAsync, spare);

    public async Task<IReadOnlyList<StoreFinding>> CheckMastersAsync(TimeSpan wait)
    {
        var findings = await QuorumCheck.ReadAsync(_masters, Majority, wait).ConfigureAwait(false);
        return [.. findings, .. _findings.All.Select(static one => one.Value)];
    }

    public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;

    public object? GetService(Type serviceType) => serviceType == typeof(ILeaseRecallChannel) ? _recalls
        : serviceType.IsInstanceOfType(this) ? this
        : null;

    public string Kind => "redlock";

    public string KeyPrefix => _options.KeyPrefix;

    private int Majority => RedlockQuorum.MajorityOf(_masters.Length);

    public async ValueTask<IReadOnlyList<StoreMaster>> AskAsync(CancellationToken cancellationToken = default) =>
        await Task.WhenAll(_masters.Select(master => MasterHealth.ReadAsync(master, _options.CommandTimeout, _time)))
            .WaitAsync(cancellationToken).ConfigureAwait(false);

    /// <summary>Any majority of the voters may grant a lock, so the youngest voter counts.</summary>
    public ValueTask<TimeSpan> ReadAgeAsync() => DataAgeReader.ReadAsync(
        _masters.Where((_, at) => _voters[at].Status == VoterStatus.Voter),
        MasterHealth.Limit(_options.CommandTimeout),
        _time);

    public async ValueTask DisposeAsync()
    {
        Array.ForEach(_watchers, static watcher => watcher.Dispose());
        Array.ForEach(_repairers, static repairer => repairer.Dispose());
        _lineups.Dispose();
        _recalls.Close();
        await _cleanup.DrainAsync(LongestDrain).ConfigureAwait(false);
        await Task.WhenAll(_masters.Select(static master => master.DisposeAsync().AsTask())).ConfigureAwait(false);
    }

    /// <summary>Starts <see cref="DisposeAsync"/> without waiting, for a service provider that is disposed
    /// synchronously.</summary>
    public void Dispose() => BackgroundWork.Run(() => DisposeAsync().AsTask(), static _ => { });

    /// <summary>Describes the store for error messages.</summary>
    public override string ToString() => $"Redlock {string.Join(", ", _masters.Select(master => master.Name))}";

    /// <summary>Reports an unknown outcome, with the number of masters that can vote and why the rest cannot.</summary>
    private StoreReply Unanswered(RedlockRound round) => StoreReply.Unanswered(Why(round.Causes));

    private string WhyNoMajority() => Why([.. _voters.Select(static voter => voter.WhyNoVote()).OfType<string>()]);

    private string Why(IReadOnlyList<string> causes) =>
        $"{_masters.Length - causes.Count} of {_masters.Length} masters may vote, and {Majority} must"
        + string.Concat(causes.Select(static cause => $"; {cause}"))
        + QuorumOperations.AdviceFor(_voters);

    private TimeSpan TimeoutFor(TimeSpan ttl) => RedlockQuorum.NodeTimeout(_options.NodeTimeout, ttl);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect)
    {
        _cleanup.Stop(effect.Lease);
        var attempts = _contention.Resume(key, effect);
        var timeout = await TimeForVoteAsync(TimeoutFor(effect.Ttl), effect.Ttl).ConfigureAwait(false);
        if (QuorumOperations.IsTooYoung(_voters))
        {
            // The round could only leave a fencing counter behind, which would make a new quorum look used.
            // Without a round, nothing else asks a master again whose last probe has failed.
            foreach (var voter in _voters)
            {
                _ = voter.GetStatusAsync(timeout).AsTask().Observed();
            }

            return StoreReply.Unanswered(WhyNoMajority());
        }

        _recalls.ListenFor(effect.Lease.Tag);
        var started = _time.Monotonic();
        var round = RedlockRound.Start(_masters, _commands.Place(key, effect), timeout, _heal, repairers: _repairers);
        var won = await round.IsWonAsync().ConfigureAwait(false);
        _hasVoted = true;
        var duration = _time.Monotonic() - started;
        return won && RedlockQuorum.Validity(effect.Ttl, duration) > TimeSpan.Zero
            ? StoreReply.Done
            : await WithdrawVotesAsync(round, effect, attempts, duration, timeout).ConfigureAwait(false);
    }

    /// <summary>Cleans up after a round that was lost, or won too late, and finds out why it failed.</summary>
    private async Task<StoreReply> WithdrawVotesAsync(
        RedlockRound round,
        StoreEffect effect,
        RedlockContention.Attempts? attempts,
        TimeSpan duration,
        TimeSpan timeout)
    {
        var key = round.Command.Key;
        if (effect.Old.IsOfGroup && effect.Lease.IsIn(effect.Old))
        {
            // The votes of a failed upgrade stay, because they replaced those of a reader that still holds the lock.
            // After an unknown outcome the next extension restores their old id.
            return round.Read(Refusal) is { Refusal.Kind: StoreRefusalKind.FenceTooLow } tooLow
                ? tooLow
                : Unanswered(round);
        }

        var unsure = round.Read(quorum => _masters.Where((_, at) => !quorum.HasRefused(at)).ToArray());
        var votesLeft = await _cleanup.RunAsync(unsure, key, effect, timeout).ConfigureAwait(false);

        // The cleanup waits for every vote's call to end, but can finish before the vote is counted. That master would
        // then look silent, and a rival's single vote like a possible majority.
        await round.AllRepliesAsync().ConfigureAwait(false);
        var failed = round.Read(
            quorum => new FailedRound(key, effect, quorum, _masters) { Duration = duration, Timeout = timeout });
        if (failed.Holder is not null || failed.HolderTag.MayBeIdle)
        {
            Demand(key, failed.HolderTag);
        }

        return round.Read(static quorum => quorum.IsWon) || votesLeft >= Majority || failed.Voters.Length < Majority
            ? Unanswered(round)
            : await _contention.ResolveAsync(failed, attempts).ConfigureAwait(false);
    }

    /// <summary>Tells the process that has a lock that this one wants it.</summary>
    private void Demand(LockKey key, CacheTag lease)
    {
        _demand.Note(key);
        _recalls.Recall(key, lease);
    }

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => PlaceAsync(key, effect);

    /// <summary>Reports a refusal if a higher token may win the round, and otherwise an unknown outcome.</summary>
    private static StoreReply Refusal(RedlockQuorum quorum) => quorum.IsCertainlyRefused && quorum.IsFenceTooLow
        ? StoreReply.Refused(StoreRefusalKind.FenceTooLow, fence: quorum.HighestFence)
        : StoreReply.Failed;

    /// <summary>Extends a lease on a majority that still has it. Masters that lack it get it afterwards, and count
    /// only from the next extension on: fresh votes prove nothing about the time in between.</summary>
    public async ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect)
    {
        if (effect.Ttl == TimeSpan.Zero)
        {
            return await VerifyAsync(key, effect).ConfigureAwait(false);
        }

        var timeout = await TimeForVoteAsync(TimeoutFor(effect.Ttl), effect.Ttl).ConfigureAwait(false);
        var started = _time.Monotonic();
        var round = RedlockRound.Start(
            _masters, _commands.Extend(key, effect, MissingLeasePolicy.Report), timeout, repairers: _repairers);
        var won = await round.IsWonAsync().ConfigureAwait(false);
        _hasVoted = true;
        if (won && effect.IsJoinable && !round.IsWonByFullVotes)
        {
            await round.AllRepliesAsync().ConfigureAwait(false);
        }

        if (won && RedlockQuorum.Validity(effect.Ttl, _time.Monotonic() - started) > TimeSpan.Zero)
        {
            // A restarted master may have the lease from a snapshot that lacks its end, and the grant to a writer.
            return effect.IsJoinable && !round.IsWonByFullVotes
                ? StoreReply.Done with { AdmitsNoHolder = true, Cause = WhyNoMajority() }
                : StoreReply.Done;
        }

        // A master without a vote can decide the round before the voters have shown whether the lease is lost.
        await round.AllRepliesAsync().ConfigureAwait(false);
        var written = won ? [] : await PlaceWhereMissingAsync(round, effect, timeout).ConfigureAwait(false);
        if (!won && effect.OldEpoch != 0 && round.HasMetOtherLease)
        {
            // Another activation may have changed the holds of the scope, which only a load can show.
            return StoreReply.Refused(StoreRefusalKind.HeldByOther);
        }

        if (won || !round.Read(static quorum => quorum.IsCertainlyRefused))
        {
            if (!won && effect.Lease.IsOfGroup && round.Read(static quorum => quorum.IsSplitWithoutFailure))
            {
                // Repeating the round would neither win it nor get it refused. The load merges the ids of the lease.
                await _reader.LoadAsync(key).ConfigureAwait(false);
            }

            var lacked = written.Select(
                static master => $"{master.Name} lacked the lease, and counts from the next renewal on");
            return StoreReply.Unanswered(Why([.. round.Causes, .. lacked]));
        }

        if (effect.Old.IsOfGroup && round.Read(Refusal) is { Refusal.Kind: StoreRefusalKind.FenceTooLow } behind)
        {
            // The lease exists under its former id. The actor asks again with the higher token.
            return behind;
        }

        // The lease is lost, but its holder may rely on it until it expires. If a master has restarted, only the
        // remaining votes keep other clients out, so they stay.
        return StoreReply.Refused(StoreRefusalKind.Absent, fence: round.Read(static quorum => quorum.KnownFence));
    }

    /// <summary>Writes the lease of an extension that has not won to the masters that lack it, unless the lease is
    /// lost or no master has shown it. These votes are never withdrawn, because another activation may count them for a
    /// renewal.</summary>
    /// <returns>The masters that have written the lease.</returns>
    private async Task<RedisMaster[]> PlaceWhereMissingAsync(RedlockRound round, StoreEffect effect, TimeSpan timeout)
    {
        var lacking = round.Read(quorum => _masters.Where((_, at) => quorum.LacksLease(at)).ToArray());
        if (lacking.Length == 0 || round.Read(static quorum => quorum.HasNoTraceOfLease)
            || (round.Read(static quorum => quorum.IsCertainlyRefused)
                && !await IsOnlyChangedAsync(round, effect, lacking, timeout).ConfigureAwait(false)))
        {
            return [];
        }

        var write = round.Command.With(MissingLeasePolicy.Place);
        var replies = await Task.WhenAll(lacking.Select(master => master.RunAsync(write, timeout).AsTask()))
            .ConfigureAwait(false);
        return [.. lacking.Where((_, at) => replies[at].Answer == MasterResultCode.PlacedAgain)];
    }

    /// <summary>Whether a majority may still have the lease of a refused extension, as changed by another activation,
    /// and the masters that lack it would give the extension's id a majority. After a failed claim or upgrade, no id
    /// may have one without them.</summary>
    private async Task<bool> IsOnlyChangedAsync(
        RedlockRound round, StoreEffect effect, RedisMaster[] lacking, TimeSpan timeout)
    {
        if (!effect.IsJoinable || _masters.Length - lacking.Length < Majority)
        {
            return false;
        }

        // A master that has just failed is not asked again, because that could take another timeout.
        var failed = round.Read(quorum => _masters.Where((_, at) => quorum.HasFailed(at)).ToArray());
        var load = _commands.Load(round.Command.Key);
        var states = await Task.WhenAll(
            _masters.Except([.. lacking, .. failed]).Select(master => master.LoadAsync(load, timeout).AsTask()))
            .ConfigureAwait(false);
        return states.Count(state => state?.HasUnderAnyId(effect.Lease) != false) + failed.Length >= Majority
            && states.Count(state => state?.Held == effect.Lease.Reveal()) + lacking.Length >= Majority;
    }

    /// <summary>Checks that a majority still has the lease, without changing it.</summary>
    private async ValueTask<StoreReply> VerifyAsync(LockKey key, StoreEffect effect)
    {
        var timeout = await TimeForVoteAsync(_options.NodeTimeout, _options.CommandTimeout).ConfigureAwait(false);
        if (effect.IsOfAnotherProcess)
        {
            Demand(key, effect.Lease.Tag);
        }

        var verification = _commands.Extend(key, effect, MissingLeasePolicy.Refuse);
        var round = await RunVerificationAsync(verification, timeout).ConfigureAwait(false);
        if (round.Read(static quorum => quorum.MayHaveCrossedRemoval))
        {
            round = await RunVerificationAsync(verification, timeout).ConfigureAwait(false);
        }

        if (await round.IsWonAsync().ConfigureAwait(false))
        {
            return StoreReply.Done;
        }

        if (round.Read(static quorum => quorum.IsCertainlyRefused))
        {
            return StoreReply.Refused(StoreRefusalKind.Absent, fence: round.Read(static quorum => quorum.KnownFence));
        }

        var lacking = round.Read(quorum => _masters.Where((_, at) => quorum.HasDenied(at)).ToArray());
        return StoreReply.Unanswered(
            Why([.. round.Causes, .. lacking.Select(static master => $"{master.Name} lacks the lease")]));
    }

    private async Task<RedlockRound> RunVerificationAsync(LeaseCommand verification, TimeSpan timeout)
    {
        var round = RedlockRound.Start(_masters, verification, timeout);
        if (!await round.IsWonAsync().ConfigureAwait(false)
            && !round.Read(static quorum => quorum.IsCertainlyRefused && quorum.KnownFence == quorum.HighestFence))
        {
            // A master that is down, or lacks the fencing counter, can decide the round before a majority has shown
            // that the lease has ended.
            await round.AllRepliesAsync().ConfigureAwait(false);
        }

        return round;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect)
    {
        if (effect.IsRevoke)
        {
            // The recall stops a client that has cached the lease from giving it to further holders.
            _recalls.Recall(key, effect.Lease.Tag);
        }

        var removal = effect switch
        {
            { IsRevoke: true } => _commands.Revoke(key, effect),
            { UnsharedEpoch: 0 } => _commands.Remove(key, effect),
            _ => _commands.Release(key, effect),
        };

        // A refusal counts as success, because the lease is gone from that master either way.
        var round = RedlockRound.Start(
            _masters, removal, _options.NodeTimeout, refusalIsDone: true, repairers: _repairers);
        var isWanted = effect.EndsTurn && await _demand.IsWantedAsync(key).ConfigureAwait(false);
        if (!await round.IsWonAsync().ConfigureAwait(false))
        {
            return Unanswered(round);
        }

        // Another activation may have renamed a shared lease or changed the holds of a scope, and still list the ones
        // that have ended here.
        var mayHaveChanged = effect is { Lease.IsOfGroup: true, IsRevoke: false } or { OldEpoch: not 0 };
        return mayHaveChanged && round.HasMetOtherLease
            ? StoreReply.Refused(StoreRefusalKind.HeldByOther)
            : StoreReply.Done with { OthersWait = isWanted };
    }

    /// <summary>Gets the timeout of a vote. The first vote waits until a majority can vote, and gets the timeout of a
    /// single Redis. The usual one is too short for connecting and for cold code, and a program that tries once has no
    /// second vote.</summary>
    /// <param name="usual">The timeout of later votes.</param>
    /// <param name="most">The longest timeout that is of any use.</param>
    private async ValueTask<TimeSpan> TimeForVoteAsync(TimeSpan usual, TimeSpan most)
    {
        if (_hasVoted)
        {
            return usual;
        }

        await _connecting.Value.ConfigureAwait(false);
        var first = _masters.Select(TimeForCommand).Append(most).Min();
        return first > usual ? first : usual;
    }

    private TimeSpan TimeForCommand(RedisMaster master) => master.TimeFor(_options.CommandTimeout);

    private async Task ConnectAsync()
    {
        var asked = _masters.Zip(_voters, (master, voter) => voter.GetStatusAsync(TimeForCommand(master)).AsTask())
            .ToList();
        while (asked.Count > 0 && _voters.Count(static voter => voter.Status == VoterStatus.Voter) < Majority)
        {
            asked.Remove(await Task.WhenAny(asked).ConfigureAwait(false));
        }
    }
}
