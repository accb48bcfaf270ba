namespace LockActors.Simulation.Swarm;

/// <summary>Carries single messages between processes. It keeps no order.</summary>
internal sealed class Network(World world)
{
    private readonly List<(Node One, Node Other, TimeSpan Until, bool Drops)> _cuts = [];

    private Simulator Simulator => world.Simulator;

    /// <summary>Separates two processes.</summary>
    /// <param name="drops">Whether their connection breaks. Otherwise its messages arrive when the cut ends.</param>
    public void Cut(Node one, Node other, TimeSpan duration, bool drops) =>
        _cuts.Add((one, other, Simulator.Now + duration, drops));

    public void Send(Node from, Node to, Action receive)
    {
        if (!from.IsGone && (from == to ? TimeSpan.Zero : DelayOf(from, to)) is { } delay)
        {
            Simulator.After(delay, () => to.Run(receive));
        }
    }

    /// <summary>Sends a message and its answer. The task never completes if either is lost.</summary>
    public Task<T> AskAsync<T>(Node from, Node to, Func<T> answer)
    {
        var answered = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Send(from, to, () =>
        {
            var result = answer();
            Send(to, from, () => answered.SetResult(result));
        });
        return answered.Task;
    }

    /// <returns>Null if the message is lost.</returns>
    private TimeSpan? DelayOf(Node from, Node to)
    {
        var latency = Simulator.Between(0.0001, 0.002);
        _cuts.RemoveAll(cut => cut.Until <= Simulator.Now);
        foreach (var cut in _cuts)
        {
            if ((cut.One == from && cut.Other == to) || (cut.One == to && cut.Other == from))
            {
                return cut.Drops ? null : cut.Until - Simulator.Now + latency;
            }
        }

        if (world.MessageFaults.Strikes(Switch.LostMessages))
        {
            world.Faults.Add(Switch.LostMessages, TimeSpan.Zero, from, to);
            return null;
        }

        if (world.MessageFaults.Strikes(Switch.LateMessages))
        {
            latency = Simulator.Between(0.05, Simulator.Chance(0.97) ? 3 : 40);
            world.Faults.Add(Switch.LateMessages, latency, from, to);
        }

        return latency;
    }
}
