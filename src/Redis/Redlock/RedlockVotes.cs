namespace LockActors.Redis.Redlock;

/// <summary>The values that the masters of a quorum have for one lock at one moment.</summary>
/// <param name="states">The states of the masters that replied.</param>
/// <param name="masterCount">The size of the quorum.</param>
internal sealed class RedlockVotes(MasterState[] states, int masterCount)
{
    private readonly ILookup<string, MasterState> _byValue =
        states.Where(static state => state.Held.Length > 0).ToLookup(static state => state.Held);

    public bool IsMajorityFree => states.Count(static state => state.Held.Length == 0) >= Majority;

    /// <summary>The highest fencing token that a master knows.</summary>
    public FencingToken Fence => states.Select(static state => FenceRecord.TokenOf(state.Fence)).DefaultIfEmpty().Max();

    /// <summary>How much longer one value stays on a majority; null if none has a majority.</summary>
    public TimeSpan? Holder => TimeLeft(_byValue.FirstOrDefault(votes => votes.Count() >= Majority));

    private int Majority => RedlockQuorum.MajorityOf(masterCount);

    /// <summary>The remaining time of a value that has a majority if the silent masters have it too. It must have been
    /// there at the earlier read, because a contender's vote looks the same until it is withdrawn.</summary>
    public TimeSpan? PossibleHolderSince(RedlockVotes? earlier) => TimeLeft(_byValue.FirstOrDefault(votes =>
        votes.Count() + masterCount - states.Length >= Majority && earlier?._byValue.Contains(votes.Key) == true));

    private TimeSpan? TimeLeft(IEnumerable<MasterState>? votes) => votes
        ?.Select(static vote => vote.LeftOrForever)
        .OrderDescending()
        .Take(Majority)
        .Last();
}
