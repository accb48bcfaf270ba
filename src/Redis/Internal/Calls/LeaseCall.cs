using System.Diagnostics;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>A command on its way to a master, until it is answered, fails or takes too long.</summary>
/// <param name="master">The master.</param>
/// <param name="command">The command.</param>
/// <param name="timeout">How long the master has.</param>
/// <param name="to">Who hears the reply.</param>
/// <param name="number">The master's number, for them.</param>
internal sealed class LeaseCall(RedisMaster master, LeaseCommand command, TimeSpan timeout, IReplyTo to, int number)
    : IDeadlineOwner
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
    public void Tell(in MasterReply reply, RedisResult? result)
    {
        Result = result;
        to.OnReply(number, reply);
    }
}
