using LockActors.Contracts;

namespace LockActors.Simulation.Swarm;

/// <summary>Decides which single messages and store calls fail.</summary>
internal sealed class MessageFaults(World world)
{
    private readonly Dictionary<Switch, (Random Random, double Probability)> _kinds = new[]
    {
        (Kind: Switch.LateMessages, Most: 0.1), (Kind: Switch.LostMessages, Most: 0.05),
        (Kind: Switch.RepeatedMessages, Most: 0.4), (Kind: Switch.AnyActivation, Most: 0.6),
        (Kind: Switch.StoreTimeouts, Most: 0.2), (Kind: Switch.SlowFilter, Most: 1),
    }.Where(each => world.Settings.Has(each.Kind)).ToDictionary(static each => each.Kind, each =>
    {
        var random = world.Settings.RandomOf($"{each.Kind}");
        return (random, random.NextDouble() * each.Most);
    });

    /// <summary>Until when messages fail.</summary>
    public TimeSpan Until { get; set; }

    public bool Strikes(Switch kind) => world.Simulator.Now < Until
        && _kinds.TryGetValue(kind, out var odds) && odds.Random.Chance(odds.Probability);

    /// <summary>Sends a message, and maybe further copies of it.</summary>
    public void Send(Message message, Action<Message> transmit)
    {
        // Orleans itself neither repeats nor diverts a call.
        if (!world.Callers.UsesRouter(message))
        {
            transmit(message);
            return;
        }

        var delay = TimeSpan.Zero;
        while (message.MayRunTwice && Strikes(Switch.RepeatedMessages))
        {
            // A sender repeats a call whose answer it has missed, or that is overdue. It hears only the last answer.
            var isLate = world.Simulator.Chance(0.5);
            SendAfter(isLate ? world.Simulator.Between(0.5, 5) : delay, message.WithoutResponse(), transmit);
            delay += isLate ? TimeSpan.Zero : world.Simulator.Between(0.005, 0.01);
        }

        if (delay > TimeSpan.Zero)
        {
            SendAfter(delay, message, transmit);
        }
        else
        {
            SendToAnyActivation(message, transmit);
        }
    }

    private void SendAfter(TimeSpan delay, Message copy, Action<Message> transmit)
    {
        world.Faults.Add(Switch.RepeatedMessages, delay + TimeSpan.FromMilliseconds(10));
        copy.Sender.Node.After(delay, () => SendToAnyActivation(copy, transmit));
    }

    private void SendToAnyActivation(Message message, Action<Message> transmit)
    {
        if (message.Target.Type != LockGrainTypes.LockType || world.Settings.Has(Switch.NoStandbys)
            || !Strikes(Switch.AnyActivation)
            || world.Simulator.Random.OneOf(world.Cluster.Active.Where(static each => each.HostsLocks)) is not { } silo)
        {
            transmit(message);
            return;
        }

        world.Faults.Add(Switch.AnyActivation, TimeSpan.FromMilliseconds(10));
        var diverted = message with { Target = new(LockGrainTypes.StandbyType, message.Target.Key) };
        world.Network.Send(message.Sender.Node, silo.Node, () => silo.Catalog.Receive(diverted));
    }
}
