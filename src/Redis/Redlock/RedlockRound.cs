
namespace LockActors.Redis.Redlock;

/// <summary>One Redlock round. It sends a command to all masters in parallel, and is decided as soon as enough have
/// answered.</summary>
internal sealed class RedlockRound
{
    private readonly Lock _gate = new();
    private readonly RedlockQuorum _quorum;
    private readonly TaskCompletionSource<bool> _decided = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly IReadOnlyList<RedisMaster> _masters;
    private readonly TimeSpan _started;
    private readonly TimeSpan _timeout;
    private readonly Action<RedlockRound, int, MasterReply>? _onReply;
    private readonly bool _refusalIsDone;
    private readonly MasterRepairer[] _repairers;
    private TaskCompletionSource? _allReplied;

    /// <summary>The votes in favour of masters that have not restarted recently.</summary>
    private int _fullVotes;

    /// <summary>Why the votes of a slow round did not count.</summary>
    private string[] _discardedVoteReasons = [];

    private RedlockRound(
        IReadOnlyList<RedisMaster> masters,
        LeaseCommand command,
        TimeSpan timeout,
        Action<RedlockRound, int, MasterReply>? onReply,
        bool refusalIsDone,
        MasterRepairer[] repairers)
    {
        Command = command;
        _masters = masters;
        _started = masters[0].Now;
        _timeout = timeout;
        _quorum = new RedlockQuorum(masters.Count);
        _onReply = onReply;
        _refusalIsDone = refusalIsDone;
        _repairers = repairers;
    }

    /// <summary>The command that the masters received.</summary>
    public LeaseCommand Command { get; }

    /// <summary>Whether any master has replied that another lease holds the lock.</summary>
    public bool HasMetOtherLease { get; private set; }

    /// <summary>Whether the round has a majority even without the votes that restarted masters give for the leases
    /// that they have kept.</summary>
    public bool IsWonByFullVotes => Volatile.Read(ref _fullVotes) >= _quorum.Majority;

    /// <summary>Why masters did not vote or answer, or why their votes did not count.</summary>
    public IReadOnlyList<string> Causes => Read<IReadOnlyList<string>>(quorum =>
    [
        .. quorum.Causes,
        .. _masters.Where((_, at) => quorum.HasPlaceholder(at))
            .Select(static master => $"{master.Name} has only a placeholder for the lock"),
        .. _discardedVoteReasons,
    ]);

    private bool IsSlow => _masters[0].Now - _started > RedlockQuorum.LongestUncheckedRound;

    /// <summary>Sends a command to all masters.</summary>
    /// <param name="timeout">The timeout of each master.</param>
    /// <param name="onReply">Called for each reply, even after the round is decided. It must not throw.</param>
    /// <param name="refusalIsDone">Whether a refusal counts as a vote in favour, because that master has nothing left
    /// to do.</param>
    /// <param name="repairers">One for each master, which gets the command if the round is won without it.</param>
    public static RedlockRound Start(
        IReadOnlyList<RedisMaster> masters,
        LeaseCommand command,
        TimeSpan timeout,
        Action<RedlockRound, int, MasterReply>? onReply = null,
        bool refusalIsDone = false,
        MasterRepairer[]? repairers = null)
    {
        var round = new RedlockRound(masters, command, timeout, onReply, refusalIsDone, repairers ?? []);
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

    private void OnReply(int master, in MasterReply reply, bool isFullVote)
    {
        RedisMaster[]? toCheck = null;
        lock (_gate)
        {
            var wasDecided = _quorum.IsDecided;
            HasMetOtherLease |= reply.Answer == MasterResultCode.HeldByOther;
            _quorum.Add(master, _refusalIsDone && reply.IsRefusal ? new MasterReply(MasterResultCode.Done) : reply);
            if (isFullVote && !IsWonByFullVotes && !(wasDecided && IsSlow))
            {
                _fullVotes++;
            }

            if (!wasDecided && _quorum.IsWon && IsSlow)
            {
                toCheck = [.. _masters.Where((_, at) => _quorum.HasAccepted(at))];
            }
            else if (!wasDecided && _quorum.IsDecided)
            {
                _decided.SetResult(_quorum.IsWon);
            }

            if (_quorum.HasAllReplies)
            {
                _allReplied?.SetResult();
                RequestRepairs();
            }
        }

        if (toCheck is not null)
        {
            BackgroundWork.Watch(CheckVotesAsync(toCheck), _ => _decided.TrySetResult(false));
        }

        _onReply?.Invoke(this, master, reply);
    }

    private void RequestRepairs()
    {
        for (var at = 0; at < _repairers.Length; at++)
        {
            if (_quorum.IsWon && _quorum.HasMissed(at))
            {
                _repairers[at].Add(Command, _quorum.WasSentTo(at), _started);
            }
        }
    }

    /// <summary>Decides a slow round. One master may have voted, restarted and caught up before the change reached
    /// another, and would then vote for a rival too. If all are still running now, any later copy finds the change.
    /// </summary>
    private async Task CheckVotesAsync(RedisMaster[] counted)
    {
        var answers = await Task.WhenAll(
            counted.Select(master => ((QuorumGuard)master.Guard!).HasRunSinceAsync(_started, _timeout)))
            .ConfigureAwait(false);
        _discardedVoteReasons =
        [
            .. counted.Where((_, at) => !answers[at])
                .Select(static master => $"{master.Name} may have restarted after its vote in a slow round"),
        ];
        _decided.SetResult(_discardedVoteReasons.Length == 0);
    }

    /// <summary>The call to one master of the round.</summary>
    private sealed class Vote(RedlockRound round, int number, RedisMaster master, TimeSpan timeout)
        : LeaseCall(master, round.Command, timeout)
    {
        private bool _hasReplied;

        public override bool HasAbstained => Volatile.Read(ref _hasReplied) && !IsOver;

        public override Task<bool> AbstainAsync(in MasterReply reply)
        {
            OnReply(reply, isAlone: false);
            return round.IsWonAsync();
        }

        protected override void OnReply(in MasterReply reply, bool isAlone)
        {
            if (!Interlocked.Exchange(ref _hasReplied, true))
            {
                var isFullVote = reply.Answer == MasterResultCode.Done && Command.Original is null;
                round.OnReply(number, reply with { IsUnsent = Connection is null }, isFullVote);
            }
        }
    }
}
