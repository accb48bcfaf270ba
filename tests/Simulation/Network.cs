namespace LockActors.Simulation;

/// <summary>Carries calls between processes: late, in any order, twice, or not at all.</summary>
internal sealed class Network(SimulationRun run)
{
    private readonly TimeSpan _responseTimeout =
        run.Simulator.Chance(0.5) ? TimeSpan.FromSeconds(30) : run.Simulator.Between(1, 10);

    private Simulator Simulator => run.Simulator;

    /// <summary>Calls an object of another process, as a client of Orleans does: the answer, or a failure after a
    /// while.</summary>
    /// <param name="from">The caller's process.</param>
    /// <param name="to">The process to which the caller sends it.</param>
    /// <param name="call">Runs the call there.</param>
    public Task<object?> CallAsync(Node from, Node to, Func<Task<object?>> call)
    {
        var answer = new TaskCompletionSource<object?>(TaskCreationOptions.RunContinuationsAsynchronously);
        from.After(
            _responseTimeout, () => answer.TrySetException(new TimeoutException("Response did not arrive on time")));
        if (to.IsGone)
        {
            from.After(
                Simulator.Between(0, 1), () => answer.TrySetException(new SiloUnavailableException("it is gone")));
            return answer.Task;
        }

        Send(from, to, () => _ = AnswerAsync(from, to, call, answer));
        return answer.Task;
    }

    public void Send(Node from, Node to, Action deliver)
    {
        var faults = run.Faults;
        if (run.AreApart(from, to) || Simulator.Chance(faults.Loss))
        {
            // The caller notices the loss only when its call times out.
            run.Log.NoteFault(_responseTimeout);
            return;
        }

        Simulator.After(Delay(), () => to.Run(deliver));
        if (Simulator.Chance(faults.Duplication))
        {
            run.Log.NoteFault();
            Simulator.After(Delay(), () => to.Run(deliver));
        }
    }

    private async Task AnswerAsync(
        Node from, Node to, Func<Task<object?>> call, TaskCompletionSource<object?> answer)
    {
        try
        {
            var result = await call();
            run.Trail?.Add($"{to} answers {from} {result}");
            Send(to, from, () => answer.TrySetResult(result));
        }
        catch (Exception error)
        {
            Send(to, from, () => answer.TrySetException(error));
        }
    }

    private TimeSpan Delay() => Simulator.Chance(run.Faults.SlowMessages)
        ? run.Log.NoteFault(Simulator.Between(0.05, 3))
        : Simulator.Between(0.0001, run.Faults.IsFast ? 0.0005 : 0.02);
}
