using LockActors.Contracts;

namespace LockActors.Simulation.Swarm;

/// <summary>Addresses the messages of one silo and of its gateway's clients, as Orleans' placement does.</summary>
internal sealed class MessageCenter(SiloProcess silo)
{
    private const int MostForwards = 2;

    private readonly Dictionary<GrainId, SiloProcess> _cache = [];
    private readonly List<(Message Message, SiloProcess To)> _unanswered = [];
    private TimeSpan _lookupsStallUntil;

    private World World => silo.World;

    public void Route(Message message)
    {
        if (message.Target.Type == Observers.Type)
        {
            World.Cluster.Observers.Deliver(silo.Node, message);
        }
        else if (_cache.GetValueOrDefault(message.Target) is { } cached && silo.Membership.IsActive(cached))
        {
            Send(message, cached);
        }
        else if (message.Target.Type == LockGrainTypes.LockType || !silo.HostsLocks)
        {
            World.Watch(LookUpAndSendAsync(message));
        }
        else
        {
            Send(message, Place(message));
        }
    }

    /// <summary>Passes on a message whose grain is not on this silo.</summary>
    public void Forward(Message message)
    {
        _cache.Remove(message.Target);
        message.RoutedBy?.Messages._cache.Remove(message.Target);
        if (message.Forwards < MostForwards)
        {
            Route(message with { Forwards = message.Forwards + 1 });
        }
        else
        {
            message.Reject(silo.Node, new SiloUnavailableException("The message was forwarded too often."));
        }
    }

    public void StallLookups(TimeSpan until)
    {
        _cache.Remove(GrainDirectory.Lock);
        _lookupsStallUntil = until;
    }

    public void FailCallsTo(SiloAddress dead) => _unanswered
        .FindAll(call => call.To.SiloAddress.Equals(dead) && !call.Message.Response.Task.IsCompleted)
        .ForEach(call => call.Message.Reject(silo.Node, new SiloUnavailableException($"{call.To} is dead.")));

    /// <summary>A silo without lock grains looks up every id, because it does not know that standbys have no directory.
    /// </summary>
    private async Task LookUpAndSendAsync(Message message)
    {
        if (message.Target == GrainDirectory.Lock && _lookupsStallUntil > World.Simulator.Now)
        {
            await Task.Delay(_lookupsStallUntil - World.Simulator.Now, silo.Node);
        }

        var host = await World.Cluster.Directory.LookUpAsync(silo, message.Target);
        Send(message, host ?? Place(message));
    }

    /// <summary>Chooses the silo of the placement hint, or else this one, or else any that has the grain
    /// class.</summary>
    private SiloProcess? Place(Message message)
    {
        var hosts = silo.Membership.Active.Where(other => other.Classes.Contains(message.Target.Type)).ToList();
        var hint = message.PlacementHint;
        return hosts.Find(other => other.SiloAddress.Equals(hint))
            ?? (hosts.Contains(silo) ? silo : World.Simulator.Random.OneOf(hosts));
    }

    private void Send(Message message, SiloProcess? to)
    {
        if (to is null)
        {
            message.Reject(
                silo.Node, new OrleansException($"No active nodes are compatible with grain {message.Target.Type}"));
            return;
        }

        if (message.PlacementHint is null || message.Target.Type == LockGrainTypes.LockType)
        {
            _cache[message.Target] = to;
        }

        if (message.Sender == silo && !message.IsOneWay)
        {
            _unanswered.RemoveAll(static call => call.Message.Response.Task.IsCompleted);
            _unanswered.Add((message, to));
        }

        World.Network.Send(silo.Node, to.Node, () => to.Catalog.Receive(message with { RoutedBy = silo }));
    }
}
