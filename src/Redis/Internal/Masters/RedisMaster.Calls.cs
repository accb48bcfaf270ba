using System.Diagnostics;
using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>How commands get to the master, and its replies back.</summary>
internal sealed partial class RedisMaster
{
    private static readonly TimeSpan SlotPause = TimeSpan.FromMilliseconds(20);

    private readonly LeaseBatches _batches = new();
    private readonly DeadlineTimer<LeaseCall> _deadlines;

    /// <summary>For what counts only when replicas have it; null where they are not waited for.</summary>
    private readonly ReplicatedBatches? _replicated;

    /// <summary>The leases on their way to a master of a quorum; null for a Redis alone, whose answer is waited for
    /// before the next change is sent.</summary>
    private readonly InFlightWrites? _arrivals;

    private volatile bool _hasEndedCall;

    /// <summary>How long a call has. The first ones connect, in a program whose code is still being compiled.</summary>
    /// <param name="usual">How long later ones have.</param>
    public TimeSpan TimeFor(TimeSpan usual) =>
        _hasEndedCall || usual > _source.ConnectTimeout ? usual : _source.ConnectTimeout;

    /// <summary>Has the master carry out a command, and tells what it said.</summary>
    /// <param name="command">The command.</param>
    /// <param name="timeout">How long it may take.</param>
    public ValueTask<MasterReply> RunAsync(LeaseCommand command, TimeSpan timeout) =>
        RunAsync(command, timeout, static (_, reply) => reply);

    /// <summary>The same with a conversion of the reply, which saves the caller an asynchronous method.</summary>
    public ValueTask<T> RunAsync<T>(LeaseCommand command, TimeSpan timeout, Func<LeaseCall, MasterReply, T> read)
    {
        var call = new AwaitedCall<T>(this, command, timeout, read);
        Begin(call);
        return call.Task;
    }

    /// <summary>Asks what the master knows of a lock; null when it did not answer.</summary>
    public ValueTask<MasterState?> LoadAsync(LeaseCommand command, TimeSpan timeout) =>
        RunAsync(command, timeout, static (call, _) => call.Result is { } result ? MasterState.Of(result) : null);

    /// <summary>Has the master carry out a command. The call ends in bounded time.</summary>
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

    /// <summary>Redis did not know the script, which it was taught before, or has another marker. So it restarted, and
    /// may have lost leases, though its connection's end is not noticed yet.</summary>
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

    /// <summary>A slot of a cluster is moved within a moment, key by key. The call keeps its time limit.</summary>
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
        // Without a connection it fails at once, and says why there is none.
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

    /// <summary>Takes what Redis answered.</summary>
    /// <param name="call">The call.</param>
    /// <param name="result"><see cref="RedisScript.Done"/>, what the verb says, or <c>{error}</c>.</param>
    /// <param name="missing">Which replicas do not have a change that counts only when they do. Default: null, none.
    /// </param>
    /// <param name="isAlone">Whether no other call is under way, so that its caller may go on on this thread.</param>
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

    /// <summary>Whatever went wrong, the outcome is not known.</summary>
    internal void Fail(LeaseCall call, Exception error)
    {
        // Also after the call's time: where calls come one by one, a reply that is one behind always comes late.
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

    /// <summary>On the thread of all timers, which must not wait for a log.</summary>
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

    /// <summary>The call's caller goes on with a trace of its own.</summary>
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
