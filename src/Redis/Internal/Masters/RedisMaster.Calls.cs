using System.Diagnostics;
using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Sending commands to the master, and handling its replies.</summary>
internal sealed partial class RedisMaster
{
    private static readonly TimeSpan SlotPause = TimeSpan.FromMilliseconds(20);

    private readonly LeaseBatches _batches = new();
    private readonly DeadlineTimer<LeaseCall> _deadlines;

    /// <summary>Sends the changes that must reach replicas; null if replicas are not awaited.</summary>
    private readonly ReplicatedBatches? _replicated;

    /// <summary>The leases on their way to a master of a quorum; null for a Redis alone, whose answer is waited for
    /// before the next change is sent.</summary>
    private readonly InFlightWrites? _arrivals;

    private volatile bool _hasEndedCall;

    /// <summary>Gets the timeout for a call. Until the first call has ended, it is at least the connect timeout,
    /// because that call must connect, and its code has yet to be compiled.</summary>
    /// <param name="usual">The timeout of later calls.</param>
    public TimeSpan TimeFor(TimeSpan usual) =>
        _hasEndedCall || usual > _source.ConnectTimeout ? usual : _source.ConnectTimeout;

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
        RunAsync(command, timeout, static (call, _) => call.Result is { } result ? MasterState.Of(result) : null);

    /// <summary>Starts a call, which ends in bounded time.</summary>
    public void Begin(LeaseCall call)
    {
        Changes.Begin();
        BeginTrace(call);
        if (Guard is not null && call.Command.Places)
        {
            Guard.Admit(call);
        }
        else if (_arrivals is null)
        {
            Send(call);
        }
        else if (call.Command.Verb.IsVote)
        {
            Vote(call, _arrivals);
        }
        else if (call.Command.Lease.IsNone || !_arrivals.HoldsUp(call))
        {
            // A majority decides, so the lease may still be on its way to this master, and must not be overtaken.
            Send(call);
        }
    }

    private void Vote(LeaseCall call, InFlightWrites arrivals)
    {
        if (!call.Command.Lease.IsNone)
        {
            arrivals.Add(call);
        }

        var standing = Standing();
        if (standing == VoterStatus.Unknown)
        {
            Follow(call, AskAndVoteAsync(call));
        }
        else
        {
            Vote(call, standing);
        }
    }

    private async Task AskAndVoteAsync(LeaseCall call) =>
        Vote(call, await StandingAsync(call.Timeout).ConfigureAwait(false));

    /// <summary>Resends a call that Redis did not run, because it no longer knew the script or had another marker. The
    /// server has restarted and may have lost leases, although no connection failure has been seen yet.</summary>
    internal void SendAgain(LeaseCall call, Exception reason)
    {
        if (Guard is not null && call.Command.Places)
        {
            Guard.Readmit(call, missedMarker: reason is ServerChangedException);
            return;
        }

        if (call.Epoch is not { } epoch)
        {
            Send(call);
            return;
        }

        ForgetStanding(epoch);
        _deadlines.Remove(call);
        Follow(call, VoteAgainAsync(call));
    }

    /// <summary>Resends a call after a pause, while a cluster moves the keys of its slot. The call keeps its
    /// timeout.</summary>
    internal void SendLater(LeaseCall call) => Follow(call, SendLaterAsync(call));

    private async Task SendLaterAsync(LeaseCall call)
    {
        await Task.Delay(SlotPause, _time).ConfigureAwait(false);
        if (!call.IsOver)
        {
            Send(call, call.Connection!);
        }
    }

    private async Task VoteAgainAsync(LeaseCall call)
    {
        var standing = await StandingAsync(call.Timeout).ConfigureAwait(false);
        if (!call.IsOver)
        {
            // One that forgets its scripts all the time has them sent each time.
            Vote(call, standing, again: true);
        }
    }

    private void Vote(LeaseCall call, VoterStatus standing, bool again = false)
    {
        call.Epoch = again ? null : Interlocked.Read(ref _epoch);
        if (standing == VoterStatus.Voter)
        {
            Send(call);
        }
        else if (standing == VoterStatus.Young && call.Command.WithoutPlacing() is { } command)
        {
            call.Command = command;
            Send(call);
        }
        else
        {
            // One that has not said enough of itself has said nothing of the lease either.
            var code = standing == VoterStatus.Unknown ? MasterResultCode.Unknown : MasterResultCode.NoVote;
            End(call, new MasterReply(code, Cause: WhyNoVote()));
        }
    }

    internal void SetTimeout(LeaseCall call, TimeSpan timeout) => _deadlines.Set(call, _time.Monotonic() + timeout);

    internal void Send(LeaseCall call)
    {
        SetTimeout(call, call.Timeout);
        if (Connection is { } connection)
        {
            Send(call, connection);
        }
        else
        {
            Follow(call, ConnectAndSendAsync(call));
        }
    }

    internal void Follow(LeaseCall call, Task work) => BackgroundWork.Watch(work, error => Fail(call, error));

    private async Task ConnectAndSendAsync(LeaseCall call)
    {
        // If Redis is unreachable, the call fails at once with the cause.
        var connection = await ConnectAsync().ConfigureAwait(false);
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
        else if (_source.MaySend(connection))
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
    internal void Take(LeaseCall call, RedisResult result, string? missing = null, bool isAlone = false)
    {
        if (result.Length == 1)
        {
            Fail(call, ServerErrors.Of(result[0]));
            return;
        }

        if (!call.IsOver)
        {
            var reply = MasterReply.Of(result, call.Command.Verb.Answers);
            NoteAnswer(hasWritten: !reply.IsRefusal && !call.Command.Lease.IsNone);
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
            Abandon(call.Connection!);
        }
        else if (ServerErrors.IsOfReplica(error))
        {
            Guard?.Monitor.Invalidate();
            _source.Search.Begin();
        }
        else if (error is RedisConnectionException)
        {
            _source.Search.BeginIfLost();
        }

        if (!call.IsOver)
        {
            call.Trace?.SetStatus(ActivityStatusCode.Error, error.GetType().Name);
            End(call, MasterReply.Unanswered(NoteFailure(error, call)));
        }
    }

    /// <summary>Fails a call on the thread pool, because the shared timer thread must not wait for a logger.</summary>
    private void TimeOut(LeaseCall call) => ThreadPool.UnsafeQueueUserWorkItem(
        static call => call.Master.Fail(call, new TimeoutException()), call, preferLocal: false);

    internal void End(LeaseCall call, in MasterReply reply, RedisResult? result = null, bool isAlone = false)
    {
        if (!call.TryEnd(out var followers))
        {
            return;
        }

        _hasEndedCall = true;
        _deadlines.Remove(call);
        _arrivals?.Remove(call);
        Changes.End();
        EndTrace(call);
        call.Tell(reply, result, isAlone && followers is null);
        followers?.ForEach(Send);
    }

    /// <summary>Starts the call's span, and keeps the caller's activity current.</summary>
    private void BeginTrace(LeaseCall call)
    {
        var caller = Activity.Current;
        call.Trace = RedisInstruments.Start(call.Command.Verb.Name, Name, call.Command.Key);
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
