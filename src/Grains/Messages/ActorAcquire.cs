using LockActors.Actors;
using LockActors.Contracts;
using LockActors.Engine;

namespace LockActors.Grains;

/// <summary>The part of a grain's acquire that needs only the actor. The actor is thread-safe, so this part does not
/// return to the grain's scheduler.</summary>
internal static class ActorAcquire
{
    public static async ValueTask<AcquireResult> RunAsync(
        LockActor actor, LockRequest request, AcquireCall call, LockGrainServices silo)
    {
        var reply = await actor.AcquireAsync(request).ConfigureAwait(false);
        if (request is { Hold.Ticks: > 0, AlwaysConfirms: false }
            && reply is { IsGranted: true, Grant: { Confirmed: false } grant })
        {
            // The caller is long-polling for this grant, so the grain confirms it on its behalf.
            var confirmed = await actor.ConfirmAsync(grant.LeaseId, new Confirmation(request.Id)).ConfigureAwait(false);
            reply = GrantConfirmation.Combine(grant, confirmed);
        }
        else if (request is { AlwaysConfirms: true, IsProxied: true } && reply.Grant is { Confirmed: false } answered)
        {
            // The proxy's caller expects only a grant that had to wait to be provisional, not one that was late.
            reply = reply with { Grant = answered with { NeedsProxyConfirm = true } };
        }
        else if (reply.Outcome == LockOutcome.Queued && silo.ServedElsewhere.Contains(call.Ask))
        {
            actor.DetachServed(request.Id);
        }
        else if (reply is { Outcome: LockOutcome.Queued, Cause: null })
        {
            reply = reply with { AwaitsStore = actor.IsAwaitingStoreFor(request.Id) };
        }
        else if (reply.Outcome == LockOutcome.Busy)
        {
            silo.OnRefused(call);
        }

        return GrainMessageMapper.Of(reply, request.Id, silo.Time);
    }
}
