using LockActors.Actors;
using LockActors.Engine;
using LockActors.Grains;
using LockActors.TestKit;

namespace LockActors.Simulation.Standby;

/// <summary>Serves the key from a silo's actor without the lock's grain, as <see cref="LockStandbyGrain"/> does.
/// </summary>
internal sealed class StandbyGrain(IActivationHost silo)
    : LockGrainBase(StandbyContext.On(silo), silo.Services), IActorActivation
{
    public bool IsStandby => true;

    protected override LockActor Actor
    {
        get
        {
            var actor = Silo.Table.Get(Key);
            actor.AttachIfUnattached(this);
            return actor;
        }
    }

    /// <summary>Ends a silo's standby actor, unless the grain has taken it over.</summary>
    public static async Task ReturnKeyAsync(Silo silo)
    {
        if (silo.Services.Table.Find(Some.Key) is { Activation: StandbyGrain } actor)
        {
            await silo.Services.Table.LeaveAsync(actor, CancellationToken.None);
            actor.Activation.OnRetired();
        }
    }

    public void Push(in Answer answer) => ObserverNotifier.Push(answer, Key, Silo.Time);

    public void OnRetired()
    {
    }
}
