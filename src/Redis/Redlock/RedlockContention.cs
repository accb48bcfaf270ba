using System.Collections.Concurrent;
using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Redis.Redlock;

/// <summary>Decides what follows a round that other clients won in part or in full. Either one of them holds the lock,
/// or the vote is split and every contender withdraws its votes. Contenders then back off for a random time, so that
/// one of them retries first and wins.</summary>
/// <remarks>A failed round has raised the fencing counter where it got a vote, so a retry needs a new token. Only the
/// actor can choose one: it gets <see cref="StoreRefusalKind.FenceTooLow"/>, and writes the same request again at
/// once.</remarks>
/// <param name="masterCount">The size of the quorum, including masters that are down.</param>
internal sealed class RedlockContention(RedisCommands commands, int masterCount, TimeProvider time)
{
    private const int MaxBackoffs = 6;

    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LongestBackoff = TimeSpan.FromMilliseconds(250);

    /// <summary>Slow masters make every step take a timeout, and the caller's transport has a time limit too.</summary>
    private static readonly TimeSpan Budget = TimeSpan.FromSeconds(2);

    /// <summary>Carries a request's retry budget from one round to the next.</summary>
    private readonly ConcurrentDictionary<(LockKey Key, RequestId Request), Attempts> _retrying = new();

    private int Majority => RedlockQuorum.MajorityOf(masterCount);

    /// <summary>What a request has spent on earlier rounds; null if this is its first.</summary>
    public Attempts? Resume(LockKey key, in StoreEffect effect) =>
        _retrying.TryRemove((key, effect.Request), out var attempts) ? attempts : null;

    /// <summary>Computes the reply to a write whose round failed, after its votes have been withdrawn.</summary>
    public async ValueTask<StoreReply> ResolveAsync(FailedRound failed, Attempts? earlier)
    {
        var attempts = earlier ?? new Attempts(Backoffs: 0, time.Monotonic() + Budget);
        if (failed.Holder is { } heldFor)
        {
            return Held(heldFor, failed);
        }

        if (failed.OtherVotes == 0)
        {
            return Retry(failed, attempts, failed.Fence);
        }

        // The replies do not tell the values of third-party clients apart, but a read does.
        var seen = failed.UnidentifiedVotes >= Majority ? await ReadAsync(failed).ConfigureAwait(false) : null;
        RedlockVotes? before = null;
        while (seen?.Holder is null && attempts.Backoffs < MaxBackoffs && time.Monotonic() < attempts.Deadline)
        {
            await Task.Delay(Backoff(attempts.Backoffs, failed.Duration), time).ConfigureAwait(false);
            attempts = attempts with { Backoffs = attempts.Backoffs + 1 };
            before = seen;
            seen = await ReadAsync(failed).ConfigureAwait(false);
            if (seen.IsMajorityFree)
            {
                return Retry(failed, attempts, seen.Fence > failed.Fence ? seen.Fence : failed.Fence);
            }
        }

        if ((seen?.Holder ?? seen?.PossibleHolderSince(before)) is { } left)
        {
            return Held(left, failed);
        }

        if (IsOverlong(failed))
        {
            return Held(failed.FreeIn, failed);
        }

        return StoreReply.Unanswered(
            $"the vote is split: no client has the lock on {Majority} of {masterCount} masters"
            + string.Concat(failed.Causes.Select(static cause => $"; {cause}")));
    }

    /// <summary>Contenders must start further apart than a round takes.</summary>
    private static TimeSpan Backoff(int earlier, TimeSpan round)
    {
        var first = Math.Max(FirstBackoff.Ticks, 2 * round.Ticks);
        var longest = Math.Min(first << earlier, LongestBackoff.Ticks);
        return TimeSpan.FromTicks(Random.Shared.NextInt64(longest / 4, longest));
    }

    /// <summary>Whether the values outlast every lease, and so are not votes of a failed round. The actor reports them
    /// to the operator, or replaces its own after a clock step.</summary>
    private static bool IsOverlong(FailedRound failed) =>
        failed.Effect.Longest > TimeSpan.Zero && failed.FreeIn > failed.Effect.Longest;

    private static StoreReply Held(TimeSpan heldFor, FailedRound failed) => new(
        StoreOutcome.Refused,
        new(StoreRefusalKind.HeldByOther, failed.FreeIn > heldFor ? failed.FreeIn : heldFor, failed.Fence)
        {
            Tag = failed.HolderTag,
        });

    private StoreReply Retry(FailedRound failed, Attempts attempts, FencingToken fence)
    {
        // A request that was cancelled meanwhile does not come back for its entry.
        var expired = time.Monotonic() - Budget;
        foreach (var abandoned in _retrying.Where(entry => entry.Value.Deadline < expired))
        {
            _retrying.TryRemove(abandoned);
        }

        _retrying[(failed.Key, failed.Effect.Request)] = attempts;
        var highest = Math.Max(fence.Value, failed.Effect.LastToken.Value);
        return StoreReply.Refused(StoreRefusalKind.FenceTooLow, fence: new(highest));
    }

    private async Task<RedlockVotes> ReadAsync(FailedRound failed)
    {
        var load = commands.Load(failed.Key);
        var states = await Task.WhenAll(failed.Voters.Select(master => master.LoadAsync(load, failed.Timeout).AsTask()))
            .ConfigureAwait(false);
        return new([.. states.OfType<MasterState>()], masterCount);
    }

    /// <summary>The retry budget of a request.</summary>
    /// <param name="Backoffs">How often the request has backed off.</param>
    /// <param name="Deadline">The time after which it no longer backs off.</param>
    internal readonly record struct Attempts(int Backoffs, TimeSpan Deadline);
}
