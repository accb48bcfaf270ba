using LockActors.Engine;

namespace LockActors.Redis.Redlock;

/// <summary>A Redlock round that won no majority for a new lease, with a summary of the masters' replies.</summary>
/// <param name="masters">The masters, in the order of the replies.</param>
internal sealed class FailedRound(LockKey key, StoreEffect effect, RedlockQuorum quorum, RedisMaster[] masters)
{
    public LockKey Key => key;

    public StoreEffect Effect => effect;

    /// <summary>How long the round took until it was decided.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>The timeout of each master's reply.</summary>
    public required TimeSpan Timeout { get; init; }

    /// <summary>The masters that replied and may vote.</summary>
    public RedisMaster[] Voters { get; } = [.. masters.Where((_, index) => quorum.HasVoted(index))];

    /// <inheritdoc cref="RedlockQuorum.Holder"/>
    public TimeSpan? Holder { get; } = quorum.Holder;

    /// <summary>The address of a cached lease that is in the way. Otherwise the lock service of the holder's lease, if
    /// the round was for a shared lease that might join it.</summary>
    public CacheTag HolderTag { get; } = quorum.CachedLease ?? (effect.Journal is null ? default : quorum.HolderTag);

    /// <summary>How many masters have another client's value.</summary>
    public int OtherVotes { get; } = quorum.Others;

    /// <inheritdoc cref="RedlockQuorum.UnidentifiedOthers"/>
    public int UnidentifiedVotes { get; } = quorum.UnidentifiedOthers;

    /// <inheritdoc cref="RedlockQuorum.FreeIn"/>
    public TimeSpan FreeIn { get; } = quorum.FreeIn();

    /// <inheritdoc cref="RedlockQuorum.HighestFence"/>
    public FencingToken Fence { get; } = quorum.HighestFence;

    /// <inheritdoc cref="RedlockQuorum.Causes"/>
    public IReadOnlyList<string> Causes { get; } = quorum.Causes;
}
