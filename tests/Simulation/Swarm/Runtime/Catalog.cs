namespace LockActors.Simulation.Swarm;

/// <summary>The grain activations of one silo.</summary>
internal sealed class Catalog(SiloProcess silo) : IGrainContextAccessor
{
    public static readonly GrainType CallingGrainType = GrainType.Create("worker");

    private readonly Dictionary<GrainId, GrainActivation> _activations = [];

    public IGrainContext GrainContext => GrainActivation.Current!;

    private bool IsStopping => silo.Membership.CurrentStatus != SiloStatus.Active;

    public void Receive(Message message)
    {
        if (_activations.TryGetValue(message.Target, out var activation))
        {
            activation.Receive(message);
        }
        else if (IsStopping)
        {
            silo.Messages.Forward(message);
        }
        else
        {
            Activate(message.Target, migration: null).Receive(message);
        }
    }

    /// <summary>Activates a grain with the state that it has brought, unless a call has activated it already.</summary>
    public bool TryAccept(GrainId id, Migration migration)
    {
        var isAccepted = !IsStopping && !_activations.ContainsKey(id);
        if (isAccepted)
        {
            Activate(id, migration);
        }

        return isAccepted;
    }

    /// <summary>Activates a grain of the application, which has no class and only makes calls.</summary>
    public GrainActivation AddCallingGrain(string name)
    {
        var id = GrainId.Create(CallingGrainType, name);
        return _activations[id] = new(silo, id);
    }

    public void Remove(GrainId id) => _activations.Remove(id);

    public void DeactivateLock(DeactivationReasonCode reason) =>
        _activations.GetValueOrDefault(GrainDirectory.Lock)?.Deactivate(new(reason, ""));

    public Task DeactivateAllAsync() => Task.WhenAll(_activations.Values.ToList().Select(static activation =>
    {
        activation.Deactivate(new(DeactivationReasonCode.ShuttingDown, ""));
        return activation.Deactivated;
    }));

    private GrainActivation Activate(GrainId id, Migration? migration)
    {
        var activation = _activations[id] = new(silo, id);
        activation.Start(migration);
        return activation;
    }
}
