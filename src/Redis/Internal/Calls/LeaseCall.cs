using System.Diagnostics;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>A command in flight to a master, until it is answered, fails or times out.</summary>
internal abstract class LeaseCall(RedisMaster master, LeaseCommand command, TimeSpan timeout) : IDeadlineOwner
{
    private bool _isOver;
    private List<LeaseCall>? _followers;

    public RedisMaster Master => master;

    /// <summary>The command. It is replaced with a variant for a recently restarted master.</summary>
    public LeaseCommand Command { get; set; } = command;

    public TimeSpan Timeout => master.WithRoundTrips(timeout);

    /// <summary>When the call was last admitted and sent.</summary>
    public TimeSpan SentAt { get; set; }

    /// <summary>When its timeout passed for the first time, or null. See <see cref="TimeoutAllowance"/>.</summary>
    public TimeSpan? FirstDue { get; set; }

    /// <summary>The connection that carries the call, once it has one.</summary>
    public IConnectionMultiplexer? Connection { get; set; }

    /// <summary>The generation of the master in which its guard admitted the call, or null if the call needs no
    /// admission.</summary>
    public long? Generation { get; set; }

    /// <summary>The <see cref="RestartMarker"/> of the server that admitted the call, whose grace period was over. Null
    /// if no marker is compared.</summary>
    public RestartMarker? Marker { get; set; }

    /// <summary>Whether a call that admits a holder was sent in a grace period.</summary>
    public bool HasMetGracePeriod { get; set; }

    /// <summary>Whether the call may share a script with other locks. It needs a connection.</summary>
    public bool MayBeBatched => master.Link.Routing.MayBatch(Connection!);

    public Activity? Trace { get; set; }

    /// <summary>The master's raw reply, or null if there was none.</summary>
    public RedisResult? Result { get; private set; }

    public bool IsOver => Volatile.Read(ref _isOver);

    int IDeadlineOwner.DeadlinePlace { get; set; }

    /// <summary>Ends the call, unless it has ended already.</summary>
    /// <param name="followers">The calls that were waiting for this one, or null.</param>
    public bool TryEnd(out List<LeaseCall>? followers)
    {
        lock (this)
        {
            followers = _followers;
            _followers = null;
            return !_isOver && (_isOver = true);
        }
    }

    /// <summary>Makes another call wait for the end of this one.</summary>
    /// <returns>False if this call has ended already.</returns>
    public bool TryAddFollower(LeaseCall follower)
    {
        lock (this)
        {
            if (_isOver)
            {
                return false;
            }

            (_followers ??= []).Add(follower);
            return true;
        }
    }

    /// <summary>Whether the round of this call has been told that the master gives no vote.</summary>
    public virtual bool HasAbstained => false;

    /// <summary>Tells the round of this call that the master gives no vote. The call stays in flight.</summary>
    /// <returns>Whether the other masters win the round; false if the call belongs to none.</returns>
    public virtual Task<bool> AbstainAsync(in MasterReply reply) => Task.FromResult(false);

    /// <summary>Delivers the reply.</summary>
    public void Complete(in MasterReply reply, RedisResult? result, bool isAlone)
    {
        Result = result;
        OnReply(reply, isAlone);
    }

    /// <summary>Handles the reply or the failure. It is called once, on the thread that received the reply.</summary>
    /// <param name="isAlone">Whether no other call needs this thread. Otherwise this method must not block.</param>
    protected abstract void OnReply(in MasterReply reply, bool isAlone);
}
