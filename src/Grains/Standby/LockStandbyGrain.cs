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

    private bool IsStandby => Actor.Activation is { IsStandby: true };

    /// <summary>Whether every release and revoke must be forwarded to the other silos. They cannot learn of it from a
    /// store that does not list the holders.</summary>
    private bool MustForwardReleases => !Silo.Table.RecordsHolders;

    public override async ValueTask<ReleaseResult> ReleaseAsync(Guid leaseId, Guid? requestId)
    {
        var isStandby = IsStandby;
        var result = await base.ReleaseAsync(leaseId, requestId);
        if (isStandby && result.Outcome == ReleaseOutcome.Released
            && (MustForwardReleases || Actor.Read(static machine => machine.HasUnknownHolders)))
        {
            actors.ForwardToOtherSilos(new(Key.Value) { LeaseId = leaseId, RequestId = requestId });
        }

        return result;
    }

    public override async ValueTask<RevokeOutcome> RevokeAsync(long? token, string? by, string? reason)
    {
        var held = IsStandby && MustForwardReleases
            ? token ?? (await Actor.DescribeAsync())?.Holder?.Token.Value
            : null;
        var outcome = await base.RevokeAsync(token, by, reason);
        if (held is not null && outcome == RevokeOutcome.Revoked)
        {
            actors.ForwardToOtherSilos(new(Key.Value) { RevokedToken = held, By = by, Reason = reason });
        }

        return outcome;
    }

    public object CreateOriginal(IGrainContext original) => new LockGrain(original, Silo);

    public async Task ServeAsync(Func<Task> invoke)
    {
        _deactivator.OnCall();
        actors.Admission.RequireServing();
        await invoke();

        // The store may have lost data during the call.
        actors.Admission.RequireServing();
    }

    public void Dispose() => _deactivator.Dispose();
}
