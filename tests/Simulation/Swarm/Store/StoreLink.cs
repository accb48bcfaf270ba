using LockActors.Engine;
using LockActors.Simulation.Stores;

namespace LockActors.Simulation.Swarm;

/// <summary>The path from one process to a server of the store. A call that is under way during a long stall or pause
/// takes effect, but times out.</summary>
internal sealed class StoreLink(World world, Node process, ServerAccess server) : IStoreLink
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FailureLatency = TimeSpan.FromMilliseconds(250);

    private TimeSpan _lastArrival;

    public Node Node => process;

    /// <summary>Whether even a call that has timed out takes effect before the next one.</summary>
    public bool KeepsOrder { get; init; }

    private Simulator Simulator => world.Simulator;

    private bool IsBroken => !server.IsOpenTo(process);

    public Task<T> CallAsync<T>(Func<T> call)
    {
        var answer = new TaskCompletionSource<T>();
        if (process.IsGone)
        {
            return answer.Task;
        }

        // A connection keeps the order of its calls. Only a call that has timed out may be overtaken.
        _lastArrival = TimeMath.Later(_lastArrival, TimeMath.Later(server.StallsUntil, Simulator.Now) + Latency());
        var delay = _lastArrival - Simulator.Now;
        var timeout = CallTimeout;
        if (world.MessageFaults.Strikes(Switch.StoreTimeouts))
        {
            timeout = TimeSpan.Zero;
            delay += Simulator.Chance(0.3) ? Simulator.Between(0.25, 2.5) : TimeSpan.Zero;
            world.Faults.Add(Switch.StoreTimeouts, delay + FailureLatency, process);
        }

        _lastArrival = KeepsOrder ? Simulator.Now + delay : _lastArrival;
        var deadline = Simulator.Now + timeout;
        if (delay > timeout)
        {
            process.After(timeout + FailureLatency, () => Fail(answer));
        }

        Simulator.After(delay, () => Run(call, answer, deadline));
        world.FaultInjector.OnStoreCall(process);
        return answer.Task;
    }

    /// <summary>Sends a message from the store to the process.</summary>
    public void Notify(Action receive)
    {
        if (!IsBroken)
        {
            process.After(Latency(), receive);
        }
    }

    private void Run<T>(Func<T> call, TaskCompletionSource<T> answer, TimeSpan deadline)
    {
        if (IsBroken)
        {
            process.After(FailureLatency, () => Fail(answer));
            return;
        }

        var result = call();
        if (Simulator.Now <= deadline)
        {
            process.After(Latency(), () => answer.TrySetResult(Simulator.Now <= deadline ? result : default!));
        }
    }

    private void Fail<T>(TaskCompletionSource<T> answer)
    {
        if (typeof(T) == typeof(Actors.StoreReply))
        {
            world.Trail?.Add($"    {process}: its write FAILS");
        }

        answer.TrySetResult(default!);
    }

    private TimeSpan Latency() => Simulator.Between(0.0001, 0.003);
}
