using LockActors.Grains;

namespace LockActors.Simulation.SlowCalls;

/// <summary>What an <see cref="Activation"/> needs of its silo.</summary>
internal interface IActivationHost
{
    Node Node { get; }

    LockGrainServices Services { get; }

    SiloAddress SiloAddress { get; }

    /// <summary>Fails the run if some work of the runtime fails.</summary>
    void Watch(Task work);

    /// <summary>Reports that an activation has ended.</summary>
    /// <param name="target">The silo to which it migrates, if any.</param>
    void Leave(Activation activation, SiloAddress? target, Luggage luggage);
}
