using System.Runtime.CompilerServices;
using LockActors.Actors;
using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>Asks the other silos about a release that has found no lease. The store keeps no record of a release, so
/// only the activation that has served an earlier attempt knows that the lock was not lost. In a store without
/// journals, only one activation knows each hold of a scope, too.</summary>
internal sealed class ReleaseLookup(PeerSilos peers)
{
    /// <summary>How long the silos have to answer. It is short enough that the release does not become overdue.
    /// </summary>
    private static readonly TimeSpan Patience = LockRequest.OverdueAfter / 2;

    public TimeProvider Time { get; init; } = peers.Time;

    /// <inheritdoc cref="ISiloStandbyGrain.LookUpReleaseAsync"/>
    public static async Task<ReleaseResult?> AnswerAsync(ActorTable table, LeaseEnding release)
    {
        var actor = table.Find(release.Key);
        var ended = actor?.Read(machine => machine.Ended?.ReasonOf(release.Lease) ?? EndReason.None)
            ?? table.RecentOutcomes.ReasonOf(release.Key, release.Lease, table.Time.Monotonic());

        // A repeated release would wait for the store, which the asking silo has read already.
        if (actor is not null && ended != EndReason.Released)
        {
            return GrainMessageMapper.Of(await actor.ReleaseAsync(release.Lease, release.Hold).ConfigureAwait(false));
        }

        return ended switch
        {
            EndReason.None => null,
            EndReason.Released => new() { Outcome = ReleaseOutcome.Released, IsRepeated = true },
            var reason => new() { Outcome = ReleaseOutcome.NotHeld, Reason = reason },
        };
    }

    /// <summary>Releases a hold at this silo's actor, and asks the other silos if that does not know it.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<ReleaseResult> ReleaseAsync(LockActor actor, LeaseId lease, RequestId? hold)
    {
        var reply = await actor.ReleaseAsync(lease, hold).ConfigureAwait(false);
        return reply.IsLeaseUnknown
            ? await LookUpAsync(actor, lease, hold).ConfigureAwait(false) ?? GrainMessageMapper.Of(reply)
            : GrainMessageMapper.Of(reply);
    }

    /// <returns>Null if neither another silo nor the store may know the hold.</returns>
    private async Task<ReleaseResult?> LookUpAsync(LockActor actor, LeaseId lease, RequestId? hold)
    {
        var elsewhere = peers.Features.MayLackReleaseLookup
            ? null
            : await AskAsync(new(actor.Key.Value) { LeaseId = lease.ToBits(), RequestId = hold?.Value })
                .ConfigureAwait(false);
        if (elsewhere is not null || !actor.Read(machine => machine.MayHaveUnrecordedHold(lease)))
        {
            return elsewhere;
        }

        // The activation that knew the hold may have left. The store then still shows that there was a re-entry.
        return GrainMessageMapper.Of(await actor.ReadStoreAsync(new()).ConfigureAwait(false)
            ? await actor.ReleaseAsync(lease, hold).ConfigureAwait(false)
            : new ReleaseReply(ReleaseOutcome.Unavailable));
    }

    /// <returns>Null unless a silo knows of a revoke or has released the hold. A revoke counts first, because an
    /// activation that has missed it still releases the lease in its memory.</returns>
    private async Task<ReleaseResult?> AskAsync(LeaseEnding release)
    {
        var calls = peers.Active.Where(peers.Features.HasRouter)
            .Select(other => peers.CallAsync(other, grain => grain.LookUpReleaseAsync(release)).Observed()).ToList();
        await ((Task)Task.WhenAll(calls).Observed()).WaitAsync(Patience, Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var answers = await Task.WhenAll(calls.Where(static call => call.IsCompletedSuccessfully))
            .ConfigureAwait(false);
        return Array.Find(answers, static answer => answer is { Reason: EndReason.Revoked })
            ?? Array.Find(answers, static answer => answer is { Outcome: ReleaseOutcome.Released });
    }
}
