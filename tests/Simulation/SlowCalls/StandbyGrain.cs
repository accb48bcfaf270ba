using LockActors.Actors;
using LockActors.Engine;
using LockActors.Grains;

namespace LockActors.Simulation.SlowCalls;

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

    public void Push(in Answer answer) => ObserverNotifier.Push(answer, Key, Silo.Time);

    public void OnRetired()
    {
    }
}
