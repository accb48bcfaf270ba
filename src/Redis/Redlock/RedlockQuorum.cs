namespace LockActors.Redis.Redlock;

/// <summary>Counts the votes of one Redlock round, and computes the lease's remaining validity. It does no
/// I/O.</summary>
/// <remarks>It follows the Redlock algorithm in the Redis documentation, and adds a proposed fencing token. A master
/// with an equal or higher counter refuses, and any two majorities share a master, so tokens never decrease.</remarks>
internal sealed class RedlockQuorum
{
    /// <summary>The longest round whose votes count without a check that their masters have not restarted since. A
    /// restarted master catches up only after this time, so a process that uses a longer one would break exclusion.
    /// </summary>
    public static readonly TimeSpan LongestUncheckedRound = TimeSpan.FromSeconds(4);

    private readonly MasterReply?[] _replies;
    private int _done;
    private int _against;

    public RedlockQuorum(int masters)
    {
        Invariant.Require(masters > 0);
        _replies = new MasterReply?[masters];
    }

    /// <summary>The smallest number of masters that is more than half of them.</summary>
    public static int MajorityOf(int masters) => (masters / 2) + 1;

    public int Majority => MajorityOf(_replies.Length);

    /// <summary>Whether a majority has made the change.</summary>
    public bool IsWon => _done >= Majority;

    /// <summary>Whether too many masters have refused or failed for a majority to be possible.</summary>
    public bool IsLost => _against > _replies.Length - Majority;

    public bool IsDecided => IsWon || IsLost;

    public bool HasAllReplies => _done + _against == _replies.Length;

    /// <summary>Whether so many masters have refused that repeating the round is of no use: either no majority can make
    /// the change, or the voters show that the lease had none. A master without a vote shows nothing, because it may
    /// have lost the lease in a restart.</summary>
    public bool IsCertainlyRefused => RulesOutMajority(static reply => reply.IsRefusal)
        || RulesOutMajority(static reply => reply.Answer is MasterResultCode.Missing
            || reply is { IsRefusal: true, Answer: not MasterResultCode.NoVote });

    /// <summary>Whether no master has the lease of an extension, or a value that may be that lease under another id or
    /// in another epoch. The silent masters may have it, or it may have been released.</summary>
    public bool HasNoTraceOfLease => !_replies.Any(static reply => reply?.Answer
        is MasterResultCode.Done or MasterResultCode.Uncounted or MasterResultCode.HeldByOther
        or MasterResultCode.FenceTooLow);

    /// <summary>Whether some masters have made the change and others have another value, although none has failed or
    /// can get the lease from this round.</summary>
    public bool IsSplitWithoutFailure => _done > 0 && Others > 0
        && !_replies.Any(static reply => reply?.Answer is null or MasterResultCode.Unknown or MasterResultCode.Missing);

    /// <summary>Whether the votes of a verification disagree, and only a silent master could decide it. They disagree
    /// for a moment whenever the lease is removed.</summary>
    public bool MayHaveCrossedRemoval =>
        _done > 0 && !IsWon && !IsCertainlyRefused && Enumerable.Range(0, _replies.Length).Any(HasDenied);

    /// <summary>Why masters did not vote or answer.</summary>
    public IReadOnlyList<string> Causes => [.. _replies.Select(static reply => reply?.Cause).OfType<string>()];

    /// <summary>The highest fencing counter that any master reported.</summary>
    public FencingToken HighestFence => _replies.Max(reply => reply?.Fence ?? default);

    /// <summary>The highest token that a majority has reached; none when the masters have lost their data.</summary>
    public FencingToken KnownFence =>
        _replies.Select(static reply => reply?.Fence ?? default).OrderDescending().ElementAt(Majority - 1);

    public bool IsFenceTooLow => _replies.Any(reply => reply is { Answer: MasterResultCode.FenceTooLow });

    public int Others => _replies.Count(reply => reply is { Answer: MasterResultCode.HeldByOther });

    /// <summary>How many masters have a value that their reply does not identify, such as a third-party
    /// client's.</summary>
    public int UnidentifiedOthers =>
        _replies.Count(static reply => reply is { Answer: MasterResultCode.HeldByOther } held && !Identifies(held.Tag));

    /// <summary>How much longer one other lease stays on a majority; null if the replies show no such lease. A reply
    /// names a lease by the first eight digits of its id.</summary>
    public TimeSpan? Holder => VotesOfHolder?.OrderDescending().ElementAt(Majority - 1);

    /// <summary>The first eight digits of that lease's id.</summary>
    public CacheTag HolderTag => new(VotesOfHolder?.Key ?? 0);

    /// <summary>The tag of the cached lease that is on the most masters; null if no master has one.</summary>
    public CacheTag? CachedLease => _replies.Select(static reply => reply?.Tag)
        .Where(static tag => tag is { MayBeIdle: true })
        .GroupBy(static tag => tag)
        .MaxBy(static votes => votes.Count())?.Key;

    private IGrouping<uint, TimeSpan>? VotesOfHolder => _replies.OfType<MasterReply>()
        .Where(static reply => Identifies(reply.Tag))
        .GroupBy(static reply => reply.Tag.Bits, static reply => reply.HeldFor)
        .FirstOrDefault(votes => votes.Count() >= Majority);

    /// <summary>All cached leases of one process have the same tag.</summary>
    private static bool Identifies(CacheTag tag) => tag is { Bits: not 0, MayBeIdle: false };

    /// <summary>Whether a master replied and may vote, for or against.</summary>
    public bool HasVoted(int master) => _replies[master]?.Answer
        is not (null or MasterResultCode.Unknown or MasterResultCode.NoVote or MasterResultCode.Uncounted);

    /// <summary>Whether a master's vote for the change has been counted.</summary>
    public bool HasAccepted(int master) => _replies[master] is { Answer: MasterResultCode.Done };

    public void Add(int master, in MasterReply reply)
    {
        Invariant.Require(_replies[master] is null);
        _replies[master] = reply;
        if (reply.Answer == MasterResultCode.Done)
        {
            _done++;
        }
        else
        {
            _against++;
        }
    }

    /// <summary>Whether a master definitely did not accept the lease, so that it needs no cleanup.</summary>
    public bool HasRefused(int master) => _replies[master] is { IsRefusal: true };

    /// <summary>Whether a master has voted against the change.</summary>
    public bool HasDenied(int master) => HasVoted(master) && HasRefused(master);

    /// <summary>Whether a master may lack the change although it has a vote.</summary>
    public bool HasMissed(int master) => _replies[master]?.Answer
        is MasterResultCode.Unknown or MasterResultCode.HeldByOther or MasterResultCode.FenceTooLow;

    public bool WasSentTo(int master) => _replies[master] is not { IsUnsent: true };

    /// <summary>Whether a master lacks the lease of an extension, and would accept it again.</summary>
    public bool LacksLease(int master) => _replies[master] is { Answer: MasterResultCode.Missing };

    /// <summary>Whether a master that may vote has abstained, because its catch-up has left a placeholder.</summary>
    public bool HasPlaceholder(int master) => _replies[master] is { Answer: MasterResultCode.NoVote, Cause: null };

    /// <summary>Whether a master has timed out or failed.</summary>
    public bool HasFailed(int master) => _replies[master] is { Answer: MasterResultCode.Unknown };

    /// <summary>How long until enough masters are free of other holders for a majority.</summary>
    public TimeSpan FreeIn()
    {
        var held = _replies.Where(reply => reply is { Answer: MasterResultCode.HeldByOther })
            .Select(reply => reply!.Value.HeldFor)
            .Order()
            .ToArray();
        var needed = Majority - (_replies.Length - held.Length);
        return needed <= 0 || held.Length == 0 ? TimeSpan.Zero : held[needed - 1];
    }

    /// <summary>The validity that is left for the holder after the time that the round took.</summary>
    public static TimeSpan Validity(TimeSpan ttl, TimeSpan elapsed) => ttl - elapsed - Drift.Of(ttl);

    /// <summary>The timeout of one master's vote: the configured time, capped at 5% of the TTL, but at least 5
    /// ms.</summary>
    public static TimeSpan NodeTimeout(TimeSpan configured, TimeSpan ttl)
    {
        var most = ttl / 20;
        var least = TimeSpan.FromMilliseconds(5);
        var timeout = configured < most ? configured : most;
        return timeout > least ? timeout : least;
    }

    private bool RulesOutMajority(Func<MasterReply, bool> isAgainst) =>
        _replies.OfType<MasterReply>().Count(isAgainst) > _replies.Length - Majority;
}
