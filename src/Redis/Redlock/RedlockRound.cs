using System.Runtime.CompilerServices;

namespace LockActors.Redis.Redlock;

/// <summary>One vote: every master is asked at once, and the outcome is known as soon as enough have
/// answered.</summary>
internal sealed class RedlockRound
{
    private readonly Lock _gate = new();
    private readonly RedlockQuorum _quorum;
    private readonly TaskCompletionSource _decided = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly Action<RedlockRound, int, MasterReply>? _onReply;
    private readonly bool _refusalIsDone;

    private RedlockRound(
        int masters, LeaseCommand command, Action<RedlockRound, int, MasterReply>? onReply, bool refusalIsDone)
    {
        Command = command;
        _quorum = new RedlockQuorum(masters);
        _onReply = onReply;
        _refusalIsDone = refusalIsDone;
    }

    /// <summary>What the masters were asked to do.</summary>
    public LeaseCommand Command { get; }

    /// <summary>Asks all masters. Each answers in bounded time.</summary>
    /// <param name="masters">The masters.</param>
    /// <param name="command">What they are to do.</param>
    /// <param name="timeout">How long each has.</param>
    /// <param name="onReply">Told of each reply, also after the vote is decided; must not throw. Default:
    /// null.</param>
    /// <param name="refusalIsDone">Whether a master that refuses has nothing left to do. Default: no, it votes
    /// against.</param>
    public static RedlockRound Start(
        IReadOnlyList<RedisMaster> masters,
        LeaseCommand command,
        TimeSpan timeout,
        Action<RedlockRound, int, MasterReply>? onReply = null,
        bool refusalIsDone = false)
    {
        var round = new RedlockRound(masters.Count, command, onReply, refusalIsDone);
        for (var i = 0; i < masters.Count; i++)
        {
            masters[i].Begin(new Vote(round, i, masters[i], timeout));
        }

        return round;
    }

    /// <summary>Waits until the vote is won or lost, and reads it.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<T> DecideAsync<T>(Func<RedlockQuorum, T> read)
    {
        await _decided.Task.ConfigureAwait(false);
        return Read(read);
    }

    /// <summary>Reads the vote as it stands.</summary>
    public T Read<T>(Func<RedlockQuorum, T> read)
    {
        lock (_gate)
        {
            return read(_quorum);
        }
    }

    private void OnReply(int master, in MasterReply reply)
    {
        lock (_gate)
        {
            _quorum.Add(master, _refusalIsDone && reply.IsRefusal ? new MasterReply(MasterResultCode.Done) : reply);
            if (_quorum.IsDecided)
            {
                _decided.TrySetResult();
            }
        }

        _onReply?.Invoke(this, master, reply);
    }

    /// <summary>The call to the master with a number.</summary>
    private sealed class Vote(RedlockRound round, int number, RedisMaster master, TimeSpan timeout)
        : LeaseCall(master, round.Command, timeout)
    {
        protected override void OnReply(in MasterReply reply, bool isAlone) => round.OnReply(number, reply);
    }
}
