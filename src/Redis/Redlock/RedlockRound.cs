
namespace LockActors.Redis.Redlock;

/// <summary>One Redlock round. It sends a command to all masters in parallel, and is decided as soon as enough have
/// answered.</summary>
internal sealed class RedlockRound
{
    private readonly Lock _gate = new();
    private readonly RedlockQuorum _quorum;
    private readonly TaskCompletionSource<bool> _decided = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly Action<RedlockRound, int, MasterReply>? _onReply;
    private readonly bool _refusalIsDone;
    private TaskCompletionSource? _allReplied;

    private RedlockRound(
        int masters, LeaseCommand command, Action<RedlockRound, int, MasterReply>? onReply, bool refusalIsDone)
    {
        Command = command;
        _quorum = new RedlockQuorum(masters);
        _onReply = onReply;
        _refusalIsDone = refusalIsDone;
    }

    /// <summary>The command that the masters received.</summary>
    public LeaseCommand Command { get; }

    /// <summary>Whether any master has replied that another lease holds the lock.</summary>
    public bool HasMetOtherLease { get; private set; }

    /// <summary>Sends a command to all masters.</summary>
    /// <param name="timeout">The timeout of each master.</param>
    /// <param name="onReply">Called for each reply, even after the round is decided. It must not throw.</param>
    /// <param name="refusalIsDone">Whether a refusal counts as a vote in favour, because that master has nothing left
    /// to do.</param>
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

    /// <summary>Waits until the round is decided, which later replies cannot change.</summary>
    /// <returns>Whether a majority has made the change.</returns>
    public Task<bool> IsWonAsync() => _decided.Task;

    /// <summary>Waits until every master has replied or timed out.</summary>
    public Task AllRepliesAsync()
    {
        lock (_gate)
        {
            return _quorum.HasAllReplies
                ? Task.CompletedTask
                : (_allReplied ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    /// <summary>Reads the votes that have arrived so far.</summary>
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
            HasMetOtherLease |= reply.Answer == MasterResultCode.HeldByOther;
            _quorum.Add(master, _refusalIsDone && reply.IsRefusal ? new MasterReply(MasterResultCode.Done) : reply);
            if (_quorum.IsDecided)
            {
                _decided.TrySetResult(_quorum.IsWon);
            }

            if (_quorum.HasAllReplies)
            {
                _allReplied?.SetResult();
            }
        }

        _onReply?.Invoke(this, master, reply);
    }

    /// <summary>The call to one master of the round.</summary>
    private sealed class Vote(RedlockRound round, int number, RedisMaster master, TimeSpan timeout)
        : LeaseCall(master, round.Command, timeout)
    {
        protected override void OnReply(in MasterReply reply, bool isAlone) => round.OnReply(number, reply);
    }
}
