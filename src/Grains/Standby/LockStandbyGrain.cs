using LockActors.Actors;
using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>Serves the calls of a lock grain from this silo's actor of the key, which it creates if there is none.
/// </summary>
internal abstract class LockStandbyGrain(IGrainContext context, LockGrainServices silo, StandbyActors actors)
    : LockGrainBase(context, silo), IStandIn, IDisposable
{
    private readonly IdleDeactivator _deactivator = new(context);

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

    public object CreateOriginal(IGrainContext original) => new LockGrain(original, Silo);

    public async Task ServeAsync(Func<Task> invoke)
    {
        _deactivator.OnCall();
        actors.RequireServing();
        await invoke();

        // The store may have lost data during the call.
        actors.RequireServing();
    }

    public void Dispose() => _deactivator.Dispose();
}
