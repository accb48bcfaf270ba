using LockActors.Contracts;
using Orleans.Runtime.Messaging;

namespace LockActors.Simulation.Swarm;

/// <summary>An Orleans client. All calls to one grain pass the same gateway while that is active, and each reply comes
/// straight from the silo that answers.</summary>
internal sealed class ClientProcess(World world, string name) : OrleansProcess(world, name)
{
    private readonly Dictionary<GrainId, SiloProcess> _gateways = [];

    protected override void Transmit(Message message)
    {
        if (GatewayOf(message.Target) is not { } gateway)
        {
            message.Reject(Node, new ConnectionFailedException("No gateway is available."));
            return;
        }

        World.Network.Send(Node, gateway.Node, () =>
        {
            if (World.Simulator.Now < gateway.ShedsLoadUntil)
            {
                message.Reject(gateway.Node, new GatewayTooBusyException());
            }
            else
            {
                gateway.Messages.Route(message);
            }
        });
    }

    /// <summary>Whether the router has chosen an id to ping the gateway of an overdue call. With one bucket, that is
    /// its first candidate. The model gives it the lock's gateway.</summary>
    private static bool IsChosenBesideLock(GrainId id) =>
        id.Type == LockGrainTypes.SiloStandbyType && id.Key.ToString() == "0";

    private SiloProcess? GatewayOf(GrainId target)
    {
        var id = IsChosenBesideLock(target) ? GrainDirectory.Lock : target;
        if (_gateways.GetValueOrDefault(id) is not { Status: SiloStatus.Active } gateway)
        {
            return World.Simulator.Random.OneOf(World.Cluster.Active) is { } next ? _gateways[id] = next : null;
        }

        return gateway;
    }
}
