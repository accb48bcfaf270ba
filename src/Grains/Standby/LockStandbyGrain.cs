using LockActors.Actors;
using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>Serves the calls of a lock grain from this silo's actor of the key, which it creates if there is none. Call
/// filters see the same interface, method, key and context as at the lock grain.</summary>
internal abstract class LockStandbyGrain(IGrainContext context, LockGrainServices silo, StandbyActors actors)
    : LockGrainBase(context, silo), IIncomingGrainCallFilter
{
    private IdleDeactivator Deactivator => field ??= new(this);

    protected override LockActor Actor => actors.Get(Key);

    public override async ValueTask<ReleaseResult> ReleaseAsync(Guid leaseId, Guid? requestId)
    {
        var isStandby = Actor.Activation is { IsStandby: true };
        var result = await base.ReleaseAsync(leaseId, requestId);
        if (isStandby && result.Outcome == ReleaseOutcome.Released)
        {
            actors.OnEnded(new(Key.Value) { LeaseId = leaseId, RequestId = requestId });
        }

        return result;
    }

    public override async ValueTask<RevokeOutcome> RevokeAsync(long? token, string? by, string? reason)
    {
        var held = Actor.Activation is { IsStandby: true }
            ? token ?? (await Actor.DescribeAsync())?.Holder?.Token.Value
            : null;
        var outcome = await base.RevokeAsync(token, by, reason);
        if (held is not null && outcome == RevokeOutcome.Revoked)
        {
            actors.OnEnded(new(Key.Value) { RevokedToken = held, By = by, Reason = reason });
        }

        return outcome;
    }

    public async Task Invoke(IIncomingGrainCallContext context)
    {
        if (context.Grain != this)
        {
            await context.Invoke();
            return;
        }

        Deactivator.OnCall();
        actors.RequireServing();
        await context.Invoke();

        // The store may have lost data during the call.
        actors.RequireServing();
    }
}
