using System.Diagnostics;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>A command on its way to a master, until it is answered, fails or takes too long.</summary>
/// <param name="master">The master.</param>
/// <param name="command">The command.</param>
/// <param name="timeout">How long the master has.</param>
internal abstract class LeaseCall(RedisMaster master, LeaseCommand command, TimeSpan timeout) : IDeadlineOwner
{
    private bool _isOver;
    private List<LeaseCall>? _followers;

    public RedisMaster Master => master;

    /// <summary>The command. A master that may not place leases has one of its own.</summary>
    public LeaseCommand Command { get; set; } = command;

    public TimeSpan Timeout => timeout;

    /// <summary>The connection that it went by, once there is one.</summary>
    public IConnectionMultiplexer? Connection { get; set; }

    /// <summary>For a vote: in which epoch of the master it was found to have one. Null where that does not
    /// matter.</summary>
    public long? Epoch { get; set; }

    /// <summary>For a new lease: the marker of the server that admitted it. Null where none is compared.</summary>
    public ServerMarker? Marker { get; set; }

    public Activity? Trace { get; set; }

    /// <summary>What the master said, as it said it; null when it did not.</summary>
    public RedisResult? Result { get; private set; }

    public bool IsOver => Volatile.Read(ref _isOver);

    int IDeadlineOwner.DeadlinePlace { get; set; }

    /// <summary>Ends the call, the first time.</summary>
    /// <param name="followers">Calls that waited for the end of this one; null for none.</param>
    public bool TryEnd(out List<LeaseCall>? followers)
    {
        lock (this)
        {
            followers = _followers;
            _followers = null;
            return !_isOver && (_isOver = true);
        }
    }

    /// <summary>Has another call wait for the end of this one. False when it has ended.</summary>
    public bool TryLead(LeaseCall follower)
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

    /// <summary>Tells the reply to whom it is for.</summary>
    public void Tell(in MasterReply reply, RedisResult? result, bool isAlone)
    {
        Result = result;
        OnReply(reply, isAlone);
    }

    /// <summary>The master has replied, or failed to. Called once, on the thread that brought the reply.</summary>
    /// <param name="reply">What it said.</param>
    /// <param name="isAlone">Whether no other call needs this thread. Otherwise this method must not block.</param>
    protected abstract void OnReply(in MasterReply reply, bool isAlone);
}
