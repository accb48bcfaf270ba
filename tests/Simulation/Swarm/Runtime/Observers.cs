using Orleans.Serialization.Invocation;

namespace LockActors.Simulation.Swarm;

/// <summary>The objects to which silos push grants and recalls.</summary>
internal sealed class Observers(World world)
{
    public static readonly GrainType Type = GrainType.Create("observer");

    private readonly Dictionary<GrainId, Observer> _observers = [];
    private int _lastNumber;

    public GrainId Add(OrleansProcess process, IGrainObserver observer)
    {
        var id = GrainId.Create(Type, $"{++_lastNumber}");
        _observers[id] = new(process, observer);
        return id;
    }

    public void Remove(GrainId id) => _observers.Remove(id);

    /// <summary>Orleans delivers nothing to the observers of a silo that is shutting down.</summary>
    public void Deliver(Node from, Message message)
    {
        if (_observers.GetValueOrDefault(message.Target) is
            { Process: ClientProcess or SiloProcess { Status: SiloStatus.Active } } observer)
        {
            world.Trail?.Add($"  {from} pushes to {observer.Process}: {world.Formatter.Format(message)}");
            world.Network.Send(from, observer.Process.Node, () => world.Watch(InvokeAsync(observer, message)));
        }
    }

    private static async Task InvokeAsync(Observer observer, Message message) =>
        message.Respond(observer.Process.Node, await message.Open(observer).Invoke());

    private sealed record Observer(OrleansProcess Process, IGrainObserver Target) : ITargetHolder
    {
        public object GetTarget() => Target;

        public object? GetComponent(Type componentType) => null;
    }
}
