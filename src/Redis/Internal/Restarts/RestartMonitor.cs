using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.Redis.Scripts;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Detects that a Redis outside a quorum has restarted, lost its data or been replaced by a replica. It probes
/// the server whenever a connection changes, and once a second: a proxy keeps its connections open meanwhile.</summary>
/// <remarks>A process that has nothing to restore polls less often, and probes before its next new lease.</remarks>
internal sealed class RestartMonitor : IDisposable
{
    /// <summary>A process that sends nothing learns of a new shard only by asking.</summary>
    private const int PollsPerRefresh = 5;

    /// <summary>How many ticks pass between the polls of an idle process. An idle process still polls, or its next
    /// caller would pay for a failover or a dead connection.</summary>
    private const int TicksPerIdlePoll = 6;

    private static readonly TimeSpan PollEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock _reporting = new();
    private readonly RedisMaster _master;
    private readonly MasterRediscovery _search;
    private readonly TimeSpan _maxTtl;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly ITimer? _poll;
    private readonly GracePeriodExtender _extension;

    private volatile bool _disposed;
    private bool _isRetrying;
    private uint _polls;
    private uint _idleTicks;
    private bool _hasWarned;
    private long _changedAt = long.MinValue;

    public RestartMonitor(
        RedisMaster master, MasterRediscovery search, RedisLeaseOptions options, TimeProvider time, ILogger log)
    {
        _master = master;
        _search = search;
        _maxTtl = options.Limits.MaxTtl;
        _time = time;
        _log = log;
        _extension = new GracePeriodExtender(options.EffectiveGracePeriod);
        Periods = new ShardGracePeriods(options.KeyPrefix, options.EffectiveGracePeriod, time);
        Topology = new ClusterTopology(Periods, time);
        if (options.EffectiveGracePeriod > TimeSpan.Zero)
        {
            _poll = BackgroundWork.Detach(() => time.CreateTimer(_ => Poll(), null, PollEvery, PollEvery));
        }
    }

    /// <summary>Raised when another server answers, or this one may have lost leases.</summary>
    public event Action? MayHaveForgotten;

    /// <summary>Raised before the server that has lost data accepts a new lease.</summary>
    public event Action<DataLoss>? DataLost;

    public ShardGracePeriods Periods { get; }

    public ClusterTopology Topology { get; }

    /// <summary>Whether the server may have leases that were removed, because it lost the removal.</summary>
    public bool MayHaveEndedLeases =>
        Volatile.Read(ref _changedAt) is > long.MinValue and var at && _time.Monotonic().Ticks - at < _maxTtl.Ticks;

    private IEnumerable<Action> HandlersWithData => (MayHaveForgotten?.GetInvocationList() ?? []).Cast<Action>()
        .Where(static handler => handler.Target is not IDataLossListener { HasDataToRestore: false });

    /// <summary>Forgets all servers, because any of them may have changed, and probes each until it answers.</summary>
    public void Invalidate()
    {
        foreach (var grace in Periods.All)
        {
            grace.Invalidate();
        }

        RetryUntilKnown();
    }

    /// <summary>Forgets the server of one grace period, and probes it until it answers.</summary>
    public void Invalidate(GracePeriod grace)
    {
        grace.Invalidate();
        RetryUntilKnown();
    }

    /// <summary>Asks a server when its grace period began. Concurrent callers share one probe.</summary>
    public Task ProbeAsync(GracePeriod grace) => grace.ProbeOnce(grace => ProbeServerAsync(grace, isIdlePoll: false));

    /// <summary>Probes a server with a probe that begins after this call.</summary>
    public async Task ProbeAgainAsync(GracePeriod grace)
    {
        // The first probe may have been in flight already.
        await ProbeAsync(grace).ConfigureAwait(false);
        await ProbeAsync(grace).ConfigureAwait(false);
    }

    /// <summary>Extends the grace periods that have begun lately, until the result is disposed of.</summary>
    public IDisposable Extend()
    {
        var request = _extension.Begin();
        foreach (var grace in _disposed ? [] : Periods.All)
        {
            BackgroundWork.Watch(ProbeAgainAsync(grace), OnProbeFailed);
        }

        return request;
    }

    public void Dispose()
    {
        _disposed = true;
        _poll?.Dispose();
    }

    private static TimeSpan InSeconds(TimeSpan span) => TimeSpan.FromSeconds(Math.Ceiling(span.TotalSeconds));

    private static bool IsForbidden(RedisServerException error) => RedisErrorParser.TextOf(error) is var text
        && (text.StartsWith("NOPERM", StringComparison.Ordinal) || text.StartsWith("ERR", StringComparison.Ordinal));

    private void Poll()
    {
        _master.Link.ForgetIfDisposed();
        if (_master.Link.Connection is not { IsConnected: true } connection)
        {
            return;
        }

        foreach (var grace in Periods.IsCluster ? Periods.All : [])
        {
            grace.ExpectAgain();
        }

        var isIdle = !HandlersWithData.Any()
            && Periods.All.All(static grace => grace.AnnouncedLength == TimeSpan.Zero);
        if (!isIdle)
        {
            BackgroundWork.Watch(_search.CheckReplicasAsync(connection), static _ => { });
        }
        else
        {
            var hasReplicas = _search.WatchesReplicasOf(connection);
            foreach (var grace in Periods.All.Where(grace => hasReplicas || grace.Marker.Length > 0))
            {
                grace.OnPollSkipped();
            }

            if (Interlocked.Increment(ref _idleTicks) % TicksPerIdlePoll != 0)
            {
                return;
            }
        }

        ProbeInBackground(grace => grace.Marker.Length > 0 || (Periods.IsCluster && !grace.IsKnown), isIdle);
        if (Periods.IsCluster && Interlocked.Increment(ref _polls) % PollsPerRefresh == 0)
        {
            using var untraced = Untraced.Begin();
            Topology.Refresh(connection);
        }
    }

    private void RetryUntilKnown()
    {
        if (!_disposed && Periods.All.Any(static grace => !grace.IsKnown)
            && !Interlocked.Exchange(ref _isRetrying, true))
        {
            _ = BackgroundWork.Detach(RetryAsync);
        }
        else
        {
            ProbeInBackground(static grace => !grace.IsKnown);
        }
    }

    private async Task RetryAsync()
    {
        ProbeInBackground(static grace => !grace.IsKnown);
        await Task.Delay(RetryAfter, _time).ConfigureAwait(false);
        Volatile.Write(ref _isRetrying, false);
        RetryUntilKnown();
    }

    private void ProbeInBackground(Func<GracePeriod, bool> isDue, bool isIdlePoll = false)
    {
        foreach (var grace in _disposed ? [] : Periods.All.Where(isDue))
        {
            BackgroundWork.Watch(grace.ProbeOnce(grace => ProbeServerAsync(grace, isIdlePoll)), OnProbeFailed);
        }
    }

    /// <summary>Searches for the master, because the probed server may have become a replica.</summary>
    private void OnProbeFailed(Exception error)
    {
        if (!Periods.IsCluster && (error is IOException || RedisErrorParser.IsOfReplica(error) || _search.HasNoMaster))
        {
            _search.Begin();
        }
    }

    /// <param name="isIdlePoll">Whether to leave out the checks of replicas and slots, which only a grant needs.
    /// </param>
    private async Task ProbeServerAsync(GracePeriod grace, bool isIdlePoll)
    {
        using var untraced = Untraced.Begin();
        var generation = grace.Generation;
        var connection = await _master.Link.ConnectAsync().ConfigureAwait(false);
        var makesUpForPolls = grace.IsUnwatched && !isIdlePoll;
        if (makesUpForPolls)
        {
            await _search.CheckReplicasAsync(connection).ConfigureAwait(false);
        }

        MasterConnection.RequireOneMaster(connection);

        // The client library computes no hash slots for a lone cluster node that does not know its own address. That
        // node has all keys, so it is monitored as a single Redis.
        if (connection.GetHashSlot(grace.Keys[0]) >= 0)
        {
            Periods.Update(connection);
        }

        if (!Periods.All.Contains(grace))
        {
            RetryUntilKnown();
            return;
        }

        var wasKnown = grace.IsKnown;
        var asking = AskAsync(connection, grace, teaches: !wasKnown);
        if (Periods.IsCluster && !await Topology.AnswersSoonAsync(asking).ConfigureAwait(false))
        {
            if (wasKnown)
            {
                // A replica may be promoted at any moment, without any connection closing.
                Invalidate(grace);
                return;
            }

            await Topology.RefreshUntilAnsweredAsync(connection, asking).ConfigureAwait(false);
        }

        var report = await UnlessMovedAsync(connection, grace, asking, makesUpForPolls).ConfigureAwait(false);
        if (report is null || (Periods.IsCluster && generation != grace.Generation))
        {
            // The map has changed meanwhile, and holders have no time to wait for the next poll.
            RetryUntilKnown();
            return;
        }

        WarnOnceIfFailoversAreUndetected(report);
        ReportLoss(grace, report, generation);
        var hasChanged = grace.Update(report, generation);
        if (makesUpForPolls)
        {
            grace.OnSkippedPollsMadeUp();
        }

        if (hasChanged)
        {
            OnServerChanged(grace, report);
        }
        else if (!wasKnown && grace.Left() > TimeSpan.Zero)
        {
            // The connection ended in the grace period, and restored leases may not have arrived. Or there is no
            // earlier marker to compare: a shard has a new one, or the old server failed before the first probe.
            OnFoundInGracePeriod(grace, report);
        }
    }

    /// <summary>A silo extends the grace period at its first contact with a Redis that may be new. That alone is no
    /// sign of a data loss, so it concerns only the listeners that have data to restore.</summary>
    private void OnFoundInGracePeriod(GracePeriod grace, RestartProbeResult report)
    {
        if (grace is { Loss.IsFirstContact: true, RegularLeft.Ticks: 0 } && report.ExtendedFor <= TimeSpan.Zero)
        {
            foreach (var handler in HandlersWithData)
            {
                handler();
            }
        }
        else
        {
            MayHaveForgotten?.Invoke();
        }
    }

    /// <summary>A concurrent probe waits here, so that it admits no lease before the handlers have run.</summary>
    private void ReportLoss(GracePeriod grace, RestartProbeResult report, long generation)
    {
        lock (_reporting)
        {
            if (grace.DetectLoss(report, generation) is { } loss)
            {
                DataLost?.Invoke(loss);
            }
        }
    }

    /// <summary>The report of a probe; null if the <see cref="RestartMarker"/>'s slot is leaving its shard or has left
    /// it. A new value is then no sign of a failover.</summary>
    private async Task<RestartProbeResult?> UnlessMovedAsync(
        IConnectionMultiplexer connection, GracePeriod grace, Task<RestartProbeResult> asking, bool refreshesSlots)
    {
        try
        {
            var report = await asking.ConfigureAwait(false);
            if (Periods.IsCluster && (report.Marker != grace.Marker || refreshesSlots))
            {
                await Topology.RefreshFromMasterAsync(connection, grace).ConfigureAwait(false);
            }

            return Periods.All.Contains(grace) ? report : null;
        }
        catch (RedisServerException error) when (error.Kind is RedisErrorKind.TryAgain or RedisErrorKind.Ask)
        {
            if (Periods.Relocate(grace))
            {
                return null;
            }

            throw;
        }
    }

    private async Task<RestartProbeResult> AskAsync(IConnectionMultiplexer connection, GracePeriod grace, bool teaches)
    {
        if (teaches)
        {
            // Load the script first, on the same connection: a server that lacks it later has restarted.
            var route = Periods.IsCluster ? grace.Keys[..1] : [];
            BackgroundWork.Watch(
                _master.Link.EvaluateAsync(connection, LeaseScripts.Leases, ["", RedisValue.Null], route),
                static _ => { });
        }

        try
        {
            var reply = await RunProbeScriptAsync(connection, grace).ConfigureAwait(false);
            if (reply.Length == 0)
            {
                grace.OnMarkerMissing();
                reply = await RunProbeScriptAsync(connection, grace).ConfigureAwait(false);
            }

            return RestartProbeResult.Of(reply);
        }
        catch (RedisServerException error) when (IsForbidden(error) && !RedisErrorParser.IsOfReplica(error))
        {
            return RestartProbeResult.Forbidden;
        }
    }

    private Task<RedisResult> RunProbeScriptAsync(IConnectionMultiplexer connection, GracePeriod grace)
    {
        RedisValue[] values =
        [
            grace.Marker, Guid.NewGuid().ToString("N"), _time.GetUtcNow().ToUnixTimeMilliseconds(),
            RedisKeys.Restoring(grace.Tag), (long)GracePeriodExtender.Step.TotalMilliseconds,
            (long)Math.Max(_extension.Limit.TotalMilliseconds, grace.AnnouncedLength.TotalMilliseconds),
            (long)(grace.Loss?.CertainFor.TotalMilliseconds ?? 0), grace.MayWriteMarker ? 1 : 0, RedisValue.Null,
        ];
        var probe = _master.Link.EvaluateAsync(connection, ServerScripts.Serving, values, grace.Keys);
        return probe.Observed().WaitAsync(ProbeTimeout, _time);
    }

    private void WarnOnceIfFailoversAreUndetected(RestartProbeResult report)
    {
        var findings = _master.Check.Reported;

        // In a cluster, the finding may be about another shard.
        if (report.ShowsFailovers && !Periods.IsCluster && Interlocked.Exchange(ref _hasWarned, false))
        {
            findings.Clear(FindingSubjects.Failover);
        }

        if (report.ShowsFailovers || _poll is null || Interlocked.Exchange(ref _hasWarned, true))
        {
            return;
        }

        if (report == RestartProbeResult.Forbidden)
        {
            var marker = Periods.All[0].Keys[0].ToString();
            findings.Add(
                FindingSubjects.Failover,
                StoreFindingLevel.Warning,
                log => log.RestartsUndetected(_master.Name, marker));
        }
        else
        {
            findings.Add(
                FindingSubjects.Failover, StoreFindingLevel.Unknown, log => log.FailoversUndetected(_master.Name));
        }
    }

    private void OnServerChanged(GracePeriod grace, RestartProbeResult report)
    {
        Volatile.Write(ref _changedAt, _time.Monotonic().Ticks);
        if (report.Uptime is { } age && age < _maxTtl)
        {
            _log.RedisIsYoung(_master.Name, InSeconds(age), InSeconds(_maxTtl - age));
        }

        _log.ServerChanged(_master.Name, InSeconds(grace.RegularLeft));
        MayHaveForgotten?.Invoke();
    }
}
