using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Records on the masters of a quorum which Redis processes they are, so that every client notices a
/// replacement. The uptime does not show one, because a spare may have run for a long time.</summary>
/// <remarks>A master without a recorded predecessor is judged by its uptime alone. That lets a new quorum, and one
/// whose clients have recorded nothing, vote.</remarks>
internal sealed class LineupRecorder(RedisLeaseOptions options, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>How long a lineup may still have voted after it was last recorded.</summary>
    public static readonly TimeSpan Tolerance = 2 * Interval;

    /// <summary>The time without a vote after which recording pauses. It outlasts the usual pause between two renewals.
    /// </summary>
    public static readonly TimeSpan IdleAfter = TimeSpan.FromSeconds(30);

    /// <summary>The interval of the surveys while recording pauses. They keep the connections in use.</summary>
    private static readonly TimeSpan IdleInterval = 10 * Interval;

    /// <summary>How long a survey waits for the remaining masters once a majority has answered.</summary>
    private static readonly TimeSpan MinorityTimeout = TimeSpan.FromMilliseconds(250);

    private readonly RedisKey[] _keys = [RedisKeys.OfQuorum(options.KeyPrefix, "lineups")];
    private readonly string? _admittedKey = new QuorumRecord(options.KeyPrefix).AdmittedKey;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _gate = new();
    private bool _isRecording;
    private volatile bool _hasVoted;
    private volatile bool _isPaused;
    private Task? _resuming;

    public RedisMaster[] Masters { get; set; } = [];

    private long UnixMilliseconds => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Finds out whether a master has taken the place of another Redis process without a restart.</summary>
    /// <param name="needsProof">Whether the master would vote because of its uptime alone.</param>
    /// <returns>For how long it has certainly had its place; null if its uptime says so.</returns>
    /// <exception cref="LineupUnknownException">The proof is needed, but too few masters answer.</exception>
    public async Task<TimeSpan?> FindReplacementAsync(
        RedisMaster master, TimeSpan uptime, bool needsProof, TimeSpan timeout)
    {
        var at = Array.IndexOf(Masters, master);
        var survey = await SurveyAsync(at, timeout).ConfigureAwait(false);
        var own = survey.Readings[at] ?? throw new TimeoutException();
        if (own == LineupReading.Forbidden)
        {
            return null;
        }

        if (needsProof && !own.IsKnownMember && !survey.HasMajority)
        {
            throw new LineupUnknownException();
        }

        Record(survey);
        if (!options.IsOfOperator && !Interlocked.Exchange(ref _isRecording, true))
        {
            BackgroundWork.Watch(BackgroundWork.Detach(() => Task.Run(KeepRecordingAsync)), static _ => { });
        }

        return survey.TimeSincePredecessor(at) is { } seen && uptime > seen + UptimeTracker.Rounding
            ? seen > Tolerance ? seen - Tolerance : TimeSpan.Zero
            : null;
    }

    /// <summary>Reports that a master is about to vote.</summary>
    /// <returns>Null if it may, or else a task that records the lineup after a pause. It never fails.</returns>
    public Task? OnVote()
    {
        // All threads share the field, so an unchanged value is not written.
        if (!_hasVoted)
        {
            _hasVoted = true;
        }

        if (!_isPaused)
        {
            return null;
        }

        lock (_gate)
        {
            return _resuming is { IsCompleted: false } ? _resuming
                : _resuming = BackgroundWork.Detach(() => Task.Run(ResumeAsync)).Observed();
        }
    }

    public void Dispose() => _stopping.Cancel();

    private async Task KeepRecordingAsync()
    {
        using var timer = new PeriodicTimer(Interval, time);
        var idleAt = time.Monotonic() + IdleAfter;
        var recordedAt = time.Monotonic();
        while (await timer.WaitForNextTickAsync(_stopping.Token).ConfigureAwait(false))
        {
            idleAt = Interlocked.Exchange(ref _hasVoted, false) ? time.Monotonic() + IdleAfter : idleAt;
            var isIdle = time.Monotonic() >= idleAt;
            if (isIdle)
            {
                // A vote at this very moment is within the tolerance of the last record.
                _isPaused = true;
            }

            if (!isIdle || time.Monotonic() >= recordedAt + IdleInterval)
            {
                recordedAt = time.Monotonic();
                using var untraced = Untraced.Begin();
                Record(await SurveyAsync(probed: null, Interval).ConfigureAwait(false));
            }
        }
    }

    private async Task ResumeAsync()
    {
        Record(await SurveyAsync(probed: null, Interval).ConfigureAwait(false));
        _isPaused = false;
    }

    /// <param name="probed">The index of the master whose answer is needed, or null.</param>
    private async Task<LineupSurvey> SurveyAsync(int? probed, TimeSpan timeout)
    {
        var started = time.Monotonic();
        var reads = Array.ConvertAll(Masters, master => ReadAsync(master, timeout));
        var own = probed is { } at ? await reads[at].ConfigureAwait(false) : null;
        for (var pending = reads.ToList(); pending.Count > 0 && !SurveySoFar().HasMajority;)
        {
            pending.Remove(await Task.WhenAny(pending).ConfigureAwait(false));
        }

        // Only a master that is new to the quorum is worth waiting for a connection that may never open.
        Task rest = Task.WhenAll(
            reads.Where((_, index) => own is { IsKnownMember: false } || Masters[index].Link.IsConnected));
        await rest.WaitAsync(MinorityTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return SurveySoFar();

        LineupSurvey SurveySoFar() => new(
            Array.ConvertAll(Masters, static master => master.Name),
            Array.ConvertAll(reads, static read => read.IsCompletedSuccessfully ? read.Result : null),
            time.Monotonic() - started);
    }

    /// <returns>Null if the master does not answer, which the calls of locks report.</returns>
    private async Task<LineupReading?> ReadAsync(RedisMaster master, TimeSpan timeout)
    {
        try
        {
            return LineupReading.Of(
                await RunAsync(master, []).Observed().WaitAsync(timeout, time).ConfigureAwait(false));
        }
        catch (Exception error) when (RedisMaster.IsFailure(error))
        {
            return RedisErrorParser.IsForbidden(error) ? LineupReading.Forbidden : null;
        }
    }

    /// <summary>Sends the writes without waiting, because later votes follow them on the same connections.</summary>
    private void Record(LineupSurvey survey)
    {
        var hasReturned = Masters.Select((_, at) => survey.HasReturned(at, Tolerance)).ToList();
        if (!survey.HasMajority || (options.IsOfOperator && !hasReturned.Contains(true)))
        {
            return;
        }

        // A lineup is kept for longer than it is passed on, so that it does not come back from another master.
        var maxAge = options.MaxTtl + Tolerance;
        foreach (var (at, reading) in survey.Readings.Index())
        {
            if (reading is not null && reading != LineupReading.Forbidden)
            {
                var news = survey.NewsFor(at, maxAge).SelectMany(
                    static lineup => new RedisValue[] { (long)lineup.Age.TotalMilliseconds, lineup.Text });
                var returnedRun = hasReturned[at] ? reading.Run : "";
                _ = RunAsync(Masters[at], [2 * (long)maxAge.TotalMilliseconds, _admittedKey, returnedRun, .. news])
                    .Observed();
            }
        }
    }

    private async Task<RedisResult> RunAsync(RedisMaster master, RedisValue[] arguments)
    {
        var connection = await master.Link.ConnectAsync().ConfigureAwait(false);
        RedisValue[] values = [UnixMilliseconds, .. arguments, RedisValue.Null];
        return await master.Link.EvaluateAsync(connection, ServerScripts.Lineups, values, _keys).ConfigureAwait(false);
    }
}
