using System.Runtime.CompilerServices;
using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Redis.Redlock;

internal sealed partial class RedlockLeaseStore
{
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect)
    {
        _cleanup.Stop(effect.Lease);
        var attempts = _contention.Resume(key, effect);
        var timeout = await TimeForVoteAsync(TimeoutFor(effect.Ttl), effect.Ttl).ConfigureAwait(false);
        var started = _time.Monotonic();
        var round = RedlockRound.Start(_masters, _commands.Place(key, effect), timeout, _heal);
        var won = await round.DecideAsync(static quorum => quorum.IsWon).ConfigureAwait(false);
        _hasVoted = true;
        var duration = _time.Monotonic() - started;
        if (won && RedlockQuorum.Validity(effect.Ttl, duration) > TimeSpan.Zero)
        {
            return StoreReply.Done;
        }

        if (effect.Old.IsOfGroup && effect.Lease.IsIn(effect.Old))
        {
            // The votes of a failed upgrade stay, because they replaced those of a reader that still holds the lock.
            // After an unknown outcome the next extension restores their old id.
            return round.Read(Refusal) is { Refusal.Kind: StoreRefusalKind.FenceTooLow } tooLow
                ? tooLow
                : Unanswered(round);
        }

        var unsure = round.Read(quorum => _masters.Where((_, at) => !quorum.HasRefused(at)).ToArray());
        var votesLeft = await _cleanup.RunAsync(unsure, key, effect, timeout).ConfigureAwait(false);

        // The cleanup has waited for every reply, even if the round was decided earlier.
        var failed = round.Read(
            quorum => new FailedRound(key, effect, quorum, _masters) { Duration = duration, Timeout = timeout });
        return won || votesLeft >= Majority || failed.Voters.Length < Majority
            ? Unanswered(round)
            : await _contention.ResolveAsync(failed, attempts).ConfigureAwait(false);
    }

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => PlaceAsync(key, effect);

    /// <summary>Reports a refusal if a higher token may win the round, and otherwise an unknown outcome.</summary>
    private static StoreReply Refusal(RedlockQuorum quorum) => quorum.IsCertainlyRefused && quorum.IsFenceTooLow
        ? StoreReply.Refused(StoreRefusalKind.FenceTooLow, fence: quorum.HighestFence)
        : StoreReply.Failed;
}
