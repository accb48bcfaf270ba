using System.Diagnostics;
using LockActors.Redis.Scripts;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Runs lease commands on one Redis master. Each call passes the master's <see cref="IRestartGuard"/>, is sent
/// in a batch, and ends in bounded time with a reply or an unknown outcome.</summary>
internal sealed class RedisMaster : IAsyncDisposable
{
    /// <summary>How long disposal waits for the calls in flight.</summary>
    private static readonly TimeSpan LongestDrain = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan SlotPause = TimeSpan.FromMilliseconds(20);

    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly LeaseBatchSender _batches = new();
    private readonly DeadlineTimer<LeaseCall> _deadlines;

    /// <summary>Sends the changes that must reach replicas; null if replicas are not awaited.</summary>
    private readonly ReplicaAckBatchSender? _replicated;

    private volatile bool _hasEndedCall;

    /// <summary>When this master of a quorum last answered a call in time, in ticks.</summary>
    private long _votedAt;

    /// <summary>Creates a master of a Redlock quorum.</summary>
    public RedisMaster(
        ConnectionSource source, RedisLeaseOptions options, TimeProvider time, ILogger log, QuorumMembers members)
        : this(source, options, toleratedTimeouts: options.CommandTimeout, time, log)
    {
        Guard = new QuorumGuard(this, members, options, time, log);
        RoundTrip = options.HasFixedNodeTimeout ? null : new();
    }

    /// <summary>Creates a single Redis.</summary>
    public RedisMaster(RedisLeaseOptions options, TimeProvider time, ILogger log)
        : this(options.Sources(time)[0], options, toleratedTimeouts: TimeSpan.Zero, time, log)
    {
        if (options.YoungMasters != YoungMasters.Allow)
        {
            Guard = new GracePeriodGuard(this, new RestartMonitor(this, Link.Search, options, time, log), time)
            {
                RealClock = options.RealClock,
            };
        }
    }

    private RedisMaster(
        ConnectionSource source, RedisLeaseOptions options, TimeSpan toleratedTimeouts, TimeProvider time, ILogger log)
    {
        _time = time;
        _log = log;
        Link = new MasterConnection(source, options.KeyPrefix, time, log);
        Link.Opened += isUp => Guard?.OnConnected(isUp);
        Link.Changed += change => Guard?.Invalidate(change);
        _replicated = options.Replicas > 0 ? new ReplicaAckBatchSender(options, Link.OpenAsync, log) : null;
        Outages = new OutageLog(Link, _replicated, toleratedTimeouts, time, log);
        Check = new MasterCheck(this, options, time, log);
        _deadlines = new DeadlineTimer<LeaseCall>(time, TimeOut, static _ => { });
    }

    /// <summary>The master's address, for logs and the dashboard.</summary>
    public string Name => Link.Source.Name;

    public MasterConnection Link { get; }

    /// <summary>The monotonic time.</summary>
    public TimeSpan Now => _time.Monotonic();

    public OutageLog Outages { get; }

    public MasterCheck Check { get; }

    /// <summary>Null for a single Redis that is configured never to lose data.</summary>
    public IRestartGuard? Guard { get; }

    /// <summary>Null unless the timeouts of this master follow its round trips.</summary>
    public RoundTripEstimate? RoundTrip { get; }

    /// <summary>The calls in flight, including any that the guard is holding back.</summary>
    public InFlightCounter Changes { get; } = new();

    /// <inheritdoc cref="OutageLog.Failure"/>
    public string? Failure => Outages.Failure;

    /// <summary>Whether an exception is a failure of Redis or the network, and not a bug in this process.</summary>
    public static bool IsFailure(Exception error) => error is not (InvariantViolationException or OutOfMemoryException);

    /// <summary>Gets the timeout for a call. Until the first call has ended, it is at least the connect timeout,
    /// because that call must connect, and its code has yet to be compiled.</summary>
    /// <param name="usual">The timeout of later calls.</param>
    public TimeSpan TimeFor(TimeSpan usual) =>
        _hasEndedCall || usual > Link.Source.ConnectTimeout ? usual : Link.Source.ConnectTimeout;

    /// <inheritdoc cref="RoundTripEstimate.Extend"/>
    public TimeSpan WithRoundTrips(TimeSpan timeout) => RoundTrip?.Extend(timeout) ?? timeout;

    /// <summary>Runs a command on the master, and returns its reply.</summary>
    public ValueTask<MasterReply> RunAsync(LeaseCommand command, TimeSpan timeout) =>
        RunAsync(command, timeout, static (_, reply) => reply);

    /// <summary>Runs a command and converts its reply, which saves the caller an async method.</summary>
    public ValueTask<T> RunAsync<T>(LeaseCommand command, TimeSpan timeout, Func<LeaseCall, MasterReply, T> read)
    {
        var call = new AwaitedCall<T>(this, command, timeout, read);
        Begin(call);
        return call.Task;
    }

    /// <summary>Reads the state of a lock, or returns null if the master did not answer.</summary>
    public ValueTask<MasterState?> LoadAsync(LeaseCommand command, TimeSpan timeout) =>
        RunAsync(command, timeout, static (call, _) => StateOf(call));

    /// <summary>Reads the state of a lock, or the reason why the master did not answer.</summary>
    public ValueTask<(MasterState? State, string? Cause)> LoadWithCauseAsync(LeaseCommand command, TimeSpan timeout) =>
        RunAsync(command, timeout, static (call, reply) => (StateOf(call), reply.Cause));

    /// <summary>Starts a call, which ends in bounded time.</summary>
    public void Begin(LeaseCall call)
    {
        Changes.Begin();
        BeginTrace(call);
        Link.ForgetIfDisposed();
        Check.OnCall();
        if (Guard is null)
        {
            Send(call);
        }
        else
        {
            Guard.Admit(call);
        }
    }

    /// <summary>Closes the connection once the calls in flight have ended, or after 1 s. A removal that was cut off
    /// would leave a lease behind.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!await Changes.IdleAsync(LongestDrain, _time).ConfigureAwait(false))
        {
            _log.CommandsCutOff(Name, Changes.Count);
        }

        Guard?.Dispose();
        Check.Dispose();
        await Link.DisposeAsync().ConfigureAwait(false);
        if (_replicated is not null)
        {
            await _replicated.DisposeAsync().ConfigureAwait(false);
        }

        await Link.Source.DisposeAsync().ConfigureAwait(false);
        _deadlines.Dispose();
    }

    /// <summary>Resends a call that Redis did not run, because it no longer knew the script or had another
    /// <see cref="RestartMarker"/>. The server has restarted and may have lost leases, although no connection failure
    /// has been seen yet.</summary>
    internal void SendAgain(LeaseCall call, Exception reason)
    {
        if (Guard is null)
        {
            Send(call);
        }
        else
        {
            Guard.Readmit(call, missedMarker: reason is ServerChangedException);
        }
    }

    /// <summary>Resends a call after a pause, while a cluster moves the keys of its slot. The call keeps its
    /// timeout.</summary>
    internal void SendLater(LeaseCall call) => Follow(call, SendLaterAsync(call));

    private static MasterState? StateOf(LeaseCall call) => call.Result is { } result ? MasterState.Of(result) : null;

    private async Task SendLaterAsync(LeaseCall call)
    {
        await Task.Delay(SlotPause, _time).ConfigureAwait(false);
        if (!call.IsOver)
        {
            Send(call, call.Connection!);
        }
    }

    /// <summary>Writes the lease of an extension again once the other masters have won its round. The call stays in
    /// flight meanwhile, so that a removal of the lease cannot overtake it.</summary>
    private async Task PlaceIfWonAsync(LeaseCall call, MasterReply missing)
    {
        ClearTimeout(call);
        if (await call.AbstainAsync(missing).ConfigureAwait(false) && !call.IsOver)
        {
            call.Command = call.Command.With(MissingLeasePolicy.Place);
            Send(call);
        }
        else
        {
            End(call, missing);
        }
    }

    internal void SetTimeout(LeaseCall call, TimeSpan timeout) => _deadlines.Set(call, _time.Monotonic() + timeout);

    internal void ClearTimeout(LeaseCall call) => _deadlines.Remove(call);

    /// <summary>Sends a call that has been admitted, and starts its timeout.</summary>
    internal void Send(LeaseCall call)
    {
        call.SentAt = Now;
        _deadlines.Set(call, call.SentAt + call.Timeout);
        if (Check.MayRefuse && call.Command.Places)
        {
            Follow(call, SendUnlessRefusedAsync(call));
        }
        else if (Link.Connection is { } connection)
        {
            Send(call, connection);
        }
        else
        {
            Follow(call, ConnectAndSendAsync(call));
        }
    }

    /// <summary>Fails a call if the background work that is to send it throws.</summary>
    internal void Follow(LeaseCall call, Task work) => BackgroundWork.Watch(work, error => Fail(call, error));

    private async Task SendUnlessRefusedAsync(LeaseCall call)
    {
        if (await Check.WhyRefusedAsync().ConfigureAwait(false) is { } cause)
        {
            End(call, MasterReply.Unanswered(cause));
        }
        else if (Guard is not GracePeriodGuard grace || !grace.TryWithdraw(call))
        {
            await ConnectAndSendAsync(call).ConfigureAwait(false);
        }
    }

    private async Task ConnectAndSendAsync(LeaseCall call)
    {
        // If Redis is unreachable, the call fails at once with the cause.
        var connection = await Link.ConnectAsync().ConfigureAwait(false);
        if (!call.IsOver)
        {
            Send(call, connection);
        }
    }

    private void Send(LeaseCall call, IConnectionMultiplexer connection)
    {
        call.Connection = connection;
        if (_replicated is not null && call.Command.MustOutlastFailover)
        {
            _replicated.Send(call);
        }
        else if (Link.Source.MaySend(connection))
        {
            _batches.Send(call);
        }
        else
        {
            Fail(call, new IOException("the application's connection is lost"));
        }
    }

    /// <summary>Handles the reply to a call.</summary>
    /// <param name="result"><see cref="RedisScript.Done"/>, the verb's result, or <c>{error}</c>.</param>
    /// <param name="missing">Describes the replicas that did not acknowledge the change, or null.</param>
    /// <param name="isAlone">Whether no other call is in flight, so that the caller may resume on this thread.</param>
    internal void OnReply(LeaseCall call, RedisResult result, string? missing = null, bool isAlone = false)
    {
        if (result.Length == 1 && RedisErrorParser.IsToTryAgain(result[0]))
        {
            SendLater(call);
            return;
        }

        if (result.Length == 1)
        {
            Fail(call, RedisErrorParser.Of(result[0]));
            return;
        }

        // A late reply counts too, or a master that has become slower would never be given more time.
        RoundTrip?.Add(call.SentAt, Now);
        if (!call.IsOver)
        {
            if (Guard is QuorumGuard)
            {
                Volatile.Write(ref _votedAt, _time.Monotonic().Ticks);
            }

            var reply = MasterReply.Of(result, call.Command.Verb.Answers);
            if (reply.Answer == MasterResultCode.JournalBehind)
            {
                call.Command = call.Command.WithWholeJournal();
                Send(call, call.Connection!);
                return;
            }

            var isMissing = reply.Answer == MasterResultCode.Missing;
            Outages.OnAnswer(hasWritten: !reply.IsRefusal && !isMissing && !call.Command.Lease.IsNone);
            if (isMissing)
            {
                Follow(call, PlaceIfWonAsync(call, reply));
                return;
            }

            if (reply.IsRefusal && Guard is QuorumGuard { YoungCalls: var marking }
                && (marking.TryWriteLater(call, reply) || marking.TryRepeatWithMark(call)))
            {
                return;
            }

            reply = missing is null || reply.IsRefusal ? reply : MasterReply.Unanswered($"{Name}: {missing}");
            End(call, reply, result, isAlone);
        }
    }

    /// <summary>Ends a call with an unknown outcome.</summary>
    internal void Fail(LeaseCall call, Exception error)
    {
        // Even after the call has timed out: if replies are off by one, each of them arrives late.
        if (error is MismatchedReplyException)
        {
            Link.Abandon(call.Connection!);
        }
        else if (RedisErrorParser.IsOfReplica(error))
        {
            Guard?.Invalidate(ServerChangeSignal.RoleChanged);
            Link.Search.Begin();
        }
        else if (error is RedisConnectionException)
        {
            Link.Search.BeginIfLost();
        }

        if (!call.IsOver)
        {
            call.Trace?.SetStatus(ActivityStatusCode.Error, error.GetType().Name);
            var cause = Outages.OnFailure(error, call);
            if (error is TimeoutException && call.Connection is not null)
            {
                RoundTrip?.OnTimeout(call.SentAt);
            }

            End(call, MasterReply.Unanswered(cause));
        }
    }

    /// <summary>Fails a call on the thread pool, because the shared timer thread must not wait for a logger.</summary>
    private static void TimeOut(LeaseCall call, TimeSpan due) => ThreadPool.UnsafeQueueUserWorkItem(
        static it => it.call.Master.FailUnlessOverloaded(it.call, it.due), (call, due), preferLocal: false);

    private void FailUnlessOverloaded(LeaseCall call, TimeSpan due)
    {
        var now = _time.Monotonic();
        var isBacklogged = now.Ticks - Volatile.Read(ref _votedAt) < call.Timeout.Ticks;
        var more = TimeoutAllowance.For(call.Timeout, now - due, isBacklogged, now - (call.FirstDue ??= due));

        // Only the system's timers show how long the thread pool takes.
        if (more > TimeSpan.Zero && call is { IsOver: false, Connection: not null } && _time.HasSystemTimers())
        {
            SetTimeout(call, more);
        }
        else
        {
            Fail(call, new TimeoutException());
        }
    }

    internal void End(LeaseCall call, in MasterReply reply, RedisResult? result = null, bool isAlone = false)
    {
        if (!call.TryEnd(out var followers))
        {
            return;
        }

        _hasEndedCall = true;
        _deadlines.Remove(call);
        Guard?.OnEnded(call);
        Changes.End();
        EndTrace(call);
        call.Complete(reply, result, isAlone && followers is null);
        followers?.ForEach(Send);
    }

    /// <summary>Starts the call's span, and keeps the caller's activity current.</summary>
    private void BeginTrace(LeaseCall call)
    {
        var caller = Activity.Current;
        call.Trace = RedisTracing.Start(call.Command.Verb.Name, Name, call.Command.Key);
        if (call.Trace is not null)
        {
            Activity.Current = caller;
        }
    }

    private static void EndTrace(LeaseCall call)
    {
        if (call.Trace is { } trace)
        {
            var current = Activity.Current;
            trace.Dispose();
            Activity.Current = current;
        }
    }
}
