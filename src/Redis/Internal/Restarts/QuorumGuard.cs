using LockActors.Monitoring;
using LockActors.Redis.Scripts;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Decides whether one master of a Redlock quorum may vote. It has no vote while it may have lost valid
/// leases in a restart or a replacement, or if it is another master under a second name.</summary>
internal sealed class QuorumGuard(
    RedisMaster master, QuorumMembers members, RedisLeaseOptions options, TimeProvider time, ILogger log)
    : IRestartGuard
{
    private const string NoUptime = "has not reported its uptime";

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>A probe serves all waiting calls, so it may take longer than one with a short TTL.</summary>
    private static readonly TimeSpan MinProbeTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, UptimeTracker> _uptimes = [];
    private readonly InFlightWrites _writes = new();

    /// <summary>Changes whenever another server may answer.</summary>
    private long _generation;

    /// <summary><see cref="TimeSpan.MaxValue"/> until the server of this generation has been probed.</summary>
    private TimeSpan _votesFrom = TimeSpan.MaxValue;

    /// <summary>The run that was probed last, in this generation or an earlier one.</summary>
    private MasterRun? _run;

    private Task? _probe;
    private TimeSpan _nextProbeAt = TimeSpan.MinValue;
    private bool _isDuplicate;
    private bool _hasLoggedUnknownAge;

    /// <summary>Why the status is unknown, after the master's name.</summary>
    private volatile string _whyUnknown = NoUptime;

    /// <summary>Whether the master has been connected since the last invalidation.</summary>
    private volatile bool _wasUp;

    /// <summary>Raised when a probe finds that the master has restarted recently.</summary>
    public event Action? FoundYoung;

    public RedisMaster Master => master;

    public QuorumRecord Record { get; } = new(options.KeyPrefix);

    public RestartedMasterWriter YoungCalls => field ??= new(master, options.MaxTtl, WhyNoVote);

    /// <summary>Whether this process has ever known the master as one that votes.</summary>
    public bool HasBeenVoter
    {
        get => field || Status == VoterStatus.Voter;
        private set;
    }

    /// <summary>For a recently restarted master, the time until its uptime lets it vote.</summary>
    public TimeSpan VotesIn => _votesFrom - time.Monotonic();

    /// <summary>Whether the master may vote, as far as is known without a probe.</summary>
    public VoterStatus Status
    {
        get
        {
            lock (_gate)
            {
                if (_isDuplicate)
                {
                    return VoterStatus.Duplicate;
                }

                if (_votesFrom == TimeSpan.MaxValue)
                {
                    return VoterStatus.Unknown;
                }

                return time.Monotonic() < _votesFrom ? VoterStatus.Young : VoterStatus.Voter;
            }
        }
    }

    /// <summary>Gets the status, after a probe if it is unknown. Concurrent callers share one probe.</summary>
    public async ValueTask<VoterStatus> GetStatusAsync(TimeSpan timeout)
    {
        if (Status == VoterStatus.Unknown && ProbeOnce(timeout) is { } probe)
        {
            await probe.WaitAsync(timeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return Status;
    }

    /// <summary>Explains why the master has no vote, or returns null if it has one.</summary>
    public string? WhyNoVote() => master.Failure ?? Status switch
    {
        VoterStatus.Young => StoreMaster.DescribeYoung(master.Name, VotesIn),
        VoterStatus.Duplicate => $"{master.Name} is the same Redis as another master",
        VoterStatus.Unknown => $"{master.Name} {_whyUnknown}",
        _ => null,
    };

    /// <summary>The current Redis process, if its status matches; otherwise null.</summary>
    public MasterRun? RunIf(VoterStatus status)
    {
        lock (_gate)
        {
            return Status == status ? _run : null;
        }
    }

    /// <summary>Counts the votes of a run that has been admitted, unless another run has followed.</summary>
    public void LetVote(MasterRun run)
    {
        lock (_gate)
        {
            _votesFrom = RunIf(VoterStatus.Young) == run ? time.Monotonic() : _votesFrom;
        }
    }

    /// <summary>Checks that Redis has not restarted since a call.</summary>
    /// <param name="sent">A time before the call was sent.</param>
    /// <returns>False if it does not answer. True for a master that cannot tell, because it never catches up, and for
    /// one that is trusted to lose no vote in a restart.</returns>
    public async Task<bool> HasRunSinceAsync(TimeSpan sent, TimeSpan timeout)
    {
        if (members.MinimumAge == TimeSpan.Zero || Volatile.Read(ref _run) is not { IsVerifiable: true } run)
        {
            return true;
        }

        if (master.Link.Connection is not { } connection || (run.FollowsAnother && run.FirstSeen > sent))
        {
            return false;
        }

        var asking = master.Link.InfoAsync(connection, "server").Observed();
        await ((Task)asking.WaitAsync(ProbeTimeout(timeout), time))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asking.IsCompletedSuccessfully && asking.Result.RunId == run.Id;
    }

    public void Admit(LeaseCall call)
    {
        var hasLease = !call.Command.Lease.IsNone;
        if (!call.Command.Verb.IsVote)
        {
            // A master whose status is unknown may have restarted too. A revoke must also stop the holder's repair.
            var mayBeYoung = members.MinimumAge > TimeSpan.Zero && Status != VoterStatus.Voter;
            if (hasLease && (mayBeYoung || ReferenceEquals(call.Command.Verb, LeaseVerbs.Revoke)))
            {
                call.Command = YoungCalls.WithMark(call.Command);
            }

            // A round is decided by a majority, so the lease may still be on its way to this master. Its removal must
            // not overtake it.
            if (!hasLease || !_writes.TryDefer(call))
            {
                master.Send(call);
            }

            return;
        }

        if (hasLease)
        {
            _writes.Add(call);
        }

        var status = Status;
        var recording = members.Lineups.OnVote();
        if (status == VoterStatus.Unknown || recording is not null)
        {
            master.Follow(call, ProbeAndVoteAsync(call, recording));
        }
        else
        {
            Vote(call, status, Interlocked.Read(ref _generation));
        }
    }

    public void Readmit(LeaseCall call, bool missedMarker)
    {
        if (call.Generation is not { } generation)
        {
            master.Send(call);
            return;
        }

        Forget(generation);
        master.ClearTimeout(call);
        master.Follow(call, VoteAgainAsync(call));
    }

    public void OnEnded(LeaseCall call) => _writes.Remove(call);

    public void OnConnected(bool isUp) => _wasUp = isUp;

    /// <summary>A change of role is ignored: a replica refuses writes by itself.</summary>
    public void Invalidate(ServerChangeSignal change)
    {
        if (change != ServerChangeSignal.RoleChanged)
        {
            Forget(generation: null);
        }
    }

    public TimeSpan AdmitsIn(ServerInfo info)
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            var left = info.IsClusterNode && _votesFrom != TimeSpan.MaxValue
                ? _votesFrom - now
                : UptimeOf(VoterReport.OnlyServer).StartOf(info.RunId, info.Uptime, now) + members.MinimumAge - now;
            return left > TimeSpan.Zero ? left : TimeSpan.Zero;
        }
    }

    public void Dispose()
    {
    }

    private static TimeSpan ProbeTimeout(TimeSpan timeout) => timeout > MinProbeTimeout ? timeout : MinProbeTimeout;

    private async Task ProbeAndVoteAsync(LeaseCall call, Task? recording)
    {
        await (recording ?? Task.CompletedTask).ConfigureAwait(false);
        var status = await GetStatusAsync(call.Timeout).ConfigureAwait(false);
        Vote(call, status, Interlocked.Read(ref _generation));
    }

    private async Task VoteAgainAsync(LeaseCall call)
    {
        var status = await GetStatusAsync(call.Timeout).ConfigureAwait(false);
        if (!call.IsOver)
        {
            // Without a generation the call carries the script's text, in case the server keeps losing its scripts.
            Vote(call, status, generation: null);
        }
    }

    private void Vote(LeaseCall call, VoterStatus status, long? generation)
    {
        call.Generation = generation;
        call.Command = call.Command.Original ?? call.Command;
        if (status == VoterStatus.Voter && !call.HasAbstained)
        {
            master.Send(call);
        }
        else if (status == VoterStatus.Young && !call.HasAbstained)
        {
            YoungCalls.Vote(call);
        }
        else
        {
            // A master that could not be probed has not refused the lease either.
            var code = status == VoterStatus.Unknown ? MasterResultCode.Unknown : MasterResultCode.NoVote;
            master.End(call, new MasterReply(code, Cause: WhyNoVote()));
        }
    }

    /// <summary>Forgets the status, because the master may have restarted or been replaced.</summary>
    /// <param name="generation">The generation in which that was seen, or null for the current one. An earlier one has
    /// been forgotten already.</param>
    private void Forget(long? generation)
    {
        lock (_gate)
        {
            if (generation is not null && generation != _generation)
            {
                return;
            }

            if (_wasUp)
            {
                foreach (var uptime in _uptimes.Values)
                {
                    uptime.See(time.Monotonic());
                }
            }

            HasBeenVoter |= Status == VoterStatus.Voter;
            _wasUp = master.Link.IsConnected;
            _generation++;
            _votesFrom = TimeSpan.MaxValue;
            _nextProbeAt = TimeSpan.MinValue;
            _probe = null;
            _isDuplicate = false;
            members.Forget(master);
            master.Check.Reported.Clear(FindingSubjects.Quorum);
        }
    }

    /// <summary>Returns the probe in flight, or starts one. Null if the last one has just failed.</summary>
    private Task? ProbeOnce(TimeSpan timeout)
    {
        lock (_gate)
        {
            if (_probe is { IsCompleted: false })
            {
                return _probe;
            }

            if (time.Monotonic() < _nextProbeAt)
            {
                return null;
            }

            _probe = ProbeAsync(ProbeTimeout(timeout));
            return _probe;
        }
    }

    private async Task ProbeAsync(TimeSpan timeout)
    {
        var generation = Interlocked.Read(ref _generation);
        var startedAt = time.Monotonic();
        try
        {
            var connection = await master.Link.ConnectAsync().Observed().WaitAsync(timeout, time).ConfigureAwait(false);

            // Load the script first, on the same connection: a master that lacks it later has restarted.
            var loading = master.Link.EvaluateAsync(connection, LeaseScripts.Leases, ["", RedisValue.Null]).Observed();

            // If the server refuses this write or does not answer it, only a warning is missed.
            var comparing = members.MaxTtl.CompareAsync(master, connection).Observed();

            // The marker names a run, so it does not matter which run answers this read.
            var admitted = members.MinimumAge > TimeSpan.Zero ? Record.ReadAdmittedAsync(connection).Observed() : null;

            var sentAt = time.Monotonic();
            var info = await master.Link.InfoAsync(connection, "server").Observed()
                .WaitAsync(timeout, time).ConfigureAwait(false);
            master.RoundTrip?.Add(sentAt, time.Monotonic());
            await loading.WaitAsync(timeout, time).ConfigureAwait(false);
            await comparing.WaitAsync(timeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var reading = VoterReport.ReadAsync(master.Link, connection, info);
            var report = await reading.Observed().WaitAsync(timeout, time).ConfigureAwait(false);
            await (admitted ?? Task.CompletedTask).WaitAsync(timeout, time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var admittedRun = admitted is { IsCompletedSuccessfully: true } ? admitted.Result : null;
            var sinceReplacement = await FindReplacementAsync(info, admittedRun, timeout).ConfigureAwait(false);
            if (sinceReplacement is not null)
            {
                // A master that has returned has just lost its admission.
                admittedRun = await Record.ReadAdmittedAsync(connection).Observed().WaitAsync(timeout, time)
                    .ConfigureAwait(false);
            }

            Apply(generation, report, admittedRun, sinceReplacement);
        }
        catch (RedisServerException error) when (members.MinimumAge == TimeSpan.Zero)
        {
            // The server answers, but may not run INFO. Only its address identifies it.
            Report(StoreFindingLevel.Unknown, logger => logger.IdentityUnknown(master.Name, error.Message));
            lock (_gate)
            {
                _votesFrom = _generation == generation ? startedAt : _votesFrom;
            }
        }
        catch (Exception error) when (RedisMaster.IsFailure(error))
        {
            lock (_gate)
            {
                _nextProbeAt = _generation == generation ? startedAt + RetryAfter : _nextProbeAt;
            }

            master.Link.Search.BeginIfLost();
            var advice = master.Link.AdviceOn(error);
            _whyUnknown = error is LineupUnknownException ? $"has no vote, because {error.Message}" : NoUptime + advice;
            if (!Interlocked.Exchange(ref _hasLoggedUnknownAge, true) && !master.Link.IsDisposed)
            {
                var cause = error is TimeoutException ? "no answer in time" : error.Message;
                log.AgeUnknown(master.Name, cause + advice);
            }
        }
    }

    /// <summary>Compares a run that this process sees for the first time with the recorded lineups.</summary>
    private Task<TimeSpan?> FindReplacementAsync(ServerInfo info, string? admitted, TimeSpan timeout)
    {
        var isNewRun = info is { IsClusterNode: false, RunId.Length: > 0 } && Volatile.Read(ref _run)?.Id != info.RunId;
        return members.MinimumAge > TimeSpan.Zero && isNewRun
            ? members.Lineups.FindReplacementAsync(
                master, info.Uptime, needsProof: info.Uptime >= members.MinimumAge && info.RunId != admitted, timeout)
            : Task.FromResult<TimeSpan?>(null);
    }

    private UptimeTracker UptimeOf(string server) =>
        _uptimes.TryGetValue(server, out var uptime) ? uptime : _uptimes[server] = new();

    /// <param name="admitted">The id of the run that may vote whatever its uptime, or null.</param>
    /// <param name="sinceReplacement">The time that counts instead of the uptime, or null.</param>
    private void Apply(long generation, VoterReport report, string? admitted, TimeSpan? sinceReplacement)
    {
        // This throws if a server reports no uptime, so it comes before any change.
        var runs = report.Servers.Select(static run => (run.Name, run.Info.RunId, run.Info.Uptime)).ToList();
        _whyUnknown = NoUptime;
        Volatile.Write(ref _hasLoggedUnknownAge, false);
        RedisMaster first;
        TimeSpan age;
        bool isYoung;
        lock (_gate)
        {
            if (_generation != generation)
            {
                return;
            }

            _wasUp = true;
            first = members.Register(master, report.Ids);
            _isDuplicate = first != master;
            var now = time.Monotonic();

            // A cluster is as young as its youngest shard.
            var started = runs.Max(run => UptimeOf(run.Name).Record(run.RunId, sinceReplacement ?? run.Uptime, now));
            age = now - started;
            _run = MasterRun.Of(report, _run, age, now);
            isYoung = age < members.MinimumAge && (_run.Id.Length == 0 || _run.Id != admitted);
            _votesFrom = isYoung ? started + members.MinimumAge : now;
        }

        if (report.Ids.Count == 0)
        {
            Report(
                StoreFindingLevel.Unknown, logger => logger.IdentityUnknown(master.Name, "INFO does not name run_id"));
        }

        if (first != master)
        {
            Report(StoreFindingLevel.Error, logger => logger.MasterIsTwin(master.Name, first.Name));
        }
        else if (isYoung)
        {
            if (sinceReplacement is not null)
            {
                log.MasterReplaced(master.Name, runs[0].Uptime);
            }

            LogYoung(age);
            FoundYoung?.Invoke();
        }
    }

    private void LogYoung(TimeSpan age)
    {
        if (options.YoungMasters == YoungMasters.CatchUp && Volatile.Read(ref _run) is { IsVerifiable: true })
        {
            log.MasterMustCatchUp(master.Name, age);
        }
        else
        {
            log.MasterIsYoung(master.Name, age, members.MinimumAge - age);
        }
    }

    private void Report(StoreFindingLevel level, Action<ILogger> write) =>
        master.Check.Reported.Add(FindingSubjects.Quorum, level, write);
}
